package io.barnabas.cli.records;

import io.barnabas.admin.records.ReadableRecord;
import io.barnabas.admin.records.RecordFilter;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Progress;
import io.barnabas.reports.json.Json;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Filters records, and counts the scanned ones and the matches. Not thread-safe. */
final class Search {
  private record Totals(long records, long bytes, long matches) {}

  private final RecordFilter filter;
  private final Progress scanned;
  private long matches;

  Search(RecordFilter filter, Progress scanned) {
    this.filter = filter;
    this.scanned = scanned;
  }

  boolean countAndMatch(ReadableRecord readable) {
    ConsumerRecord<byte[], byte[]> record = readable.raw();
    scanned.add(
        Math.max(record.serializedKeySize(), 0) + Math.max(record.serializedValueSize(), 0));
    boolean isMatch = filter.matches(readable);
    matches += isMatch ? 1 : 0;
    return isMatch;
  }

  long matches() {
    return matches;
  }

  /** Erases the line that shows the progress. */
  void end() {
    scanned.eraseLine();
  }

  /** Prints the totals to standard error, as JSON if the output is. */
  void report(Output out) {
    System.err.println(
        out.isJson()
            ? Json.of(Map.of("scanned", new Totals(scanned.records(), scanned.bytes(), matches)))
            : "Scanned %s; %s matched.".formatted(scanned, Amounts.count(matches)));
  }
}
