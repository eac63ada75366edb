package io.barnabas.conformance.load;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** What an upgrade showed: a table with a row for each step, and complaints. For one thread. */
final class UpgradeReport {
  private final long longestWaitMs;
  private final LoadReport report;

  /**
   * An empty one.
   *
   * @param longestWaitMs how long a client may wait for an answer
   */
  UpgradeReport(LoadReport report, long longestWaitMs) {
    this.report = report;
    this.longestWaitMs = longestWaitMs;
    tell(
        "| step | node ready after, ms | longest waits, ms: producers | readers | changes | a"
            + " thread |\n");
    tell("|---|---:|---:|---:|---:|---:|\n");
  }

  /**
   * The longest time that a client of each kind waited for an answer.
   *
   * @param producersMs for an acknowledgement
   * @param readersMs for a record, from its creation on
   * @param changesMs for the answer to a change of a topic
   * @param threadMs how long this machine kept a thread waiting for a processor: a busy one
   *     explains long waits
   */
  record Waits(long producersMs, long readersMs, long changesMs, long threadMs) {
    long longestMs() {
      return Math.max(producersMs, Math.max(readersMs, changesMs));
    }
  }

  /** One step is done. */
  void step(String what, long readyMs, Waits waits) {
    tell(
        String.format(
            Locale.ROOT,
            "| %s | %,d | %,d | %,d | %,d | %,d |%n",
            what,
            readyMs,
            waits.producersMs(),
            waits.readersMs(),
            waits.changesMs(),
            waits.threadMs()));
    if (waits.longestMs() > longestWaitMs) {
      complain(what + ": a client waited for " + waits.longestMs() + " ms");
    }
  }

  void complain(String sentence) {
    report.complain(sentence);
  }

  void tell(String more) {
    report.tell(more);
  }

  /**
   * Looks for errors in a node's output from its start to its stop.
   *
   * @param knownFrom the number of the first line, from 0, that may have the known error
   */
  void checkOutput(String node, List<String> lines, int knownFrom) {
    LoggedErrors.in(lines, knownFrom).forEach(line -> complain(node + ": " + line));
  }

  /** Ends the report; returns the program's exit code. */
  int conclude() throws IOException {
    return report.conclude(
        "Every acknowledged record, commit and change is there, groups went on, no client waited"
            + " for more than "
            + longestWaitMs
            + " ms, and no node logged an error, except the first release's at a stop.");
  }
}
