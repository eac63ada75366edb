package io.barnabas.chaos.scenario.cluster;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds errors in a node's output. */
public final class LoggedErrors {
  /** A node's log line of an error, or one of a stack trace. */
  private static final Pattern ERROR =
      Pattern.compile("\\S+ ERROR .*|\\s+at \\S+\\(.*|.*OutOfMemory.*");

  /** The first line of an entry of a log. A stack trace may follow. */
  private static final Pattern ENTRY = Pattern.compile("\\S+ (INFO|WARN|ERROR) .*");

  /** The first release logs this error now and then while it stops. */
  private static final Pattern KNOWN_ERROR = Pattern.compile("\\S+ ERROR .*Failed appendEntries.*");

  private LoggedErrors() {}

  /** Complains of each error since the nodes' last starts. */
  public static void check(ClusterProcess cluster, Report report) throws IOException {
    for (int id : cluster.ids()) {
      of(cluster.node(id)).forEach(line -> report.complain("node " + id + ": " + line));
    }
  }

  /** The lines of errors since the node's last start. */
  public static List<String> of(BrokerProcess node) throws IOException {
    return in(node.output().lines().toList(), Integer.MAX_VALUE);
  }

  /**
   * The lines of errors among these.
   *
   * @param knownFrom the number of the first line, from 0, that may have the known error
   */
  public static List<String> in(List<String> lines, int knownFrom) {
    List<String> errors = new ArrayList<>();
    boolean isKnown = false;
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (ENTRY.matcher(line).matches()) {
        isKnown = i >= knownFrom && KNOWN_ERROR.matcher(line).matches();
      }
      if (!isKnown && ERROR.matcher(line).matches()) {
        errors.add(line);
      }
    }
    return errors;
  }
}
