package io.barnabas.cli.records;

import io.barnabas.admin.records.ReadableRecord;
import io.barnabas.admin.schemas.FieldDecoder;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Warns on standard error when records cannot be decoded, once for each reason. Not thread-safe.
 */
final class DecodeWarnings {
  private static final int MAX_REASONS = 20;

  private final Output out;
  private final Set<String> reasons = new HashSet<>();
  private boolean mayHint;
  private long records;

  /**
   * Creates the warnings. The hint to use {@code --decode} is enabled only at a terminal, and only
   * if the user has not chosen a value format.
   */
  DecodeWarnings(Output out, boolean hasFormat) {
    this.out = out;
    mayHint = !hasFormat && out.isTerminal();
  }

  /**
   * Warns if this record could not be decoded for a new reason, and suggests {@code --decode} once
   * if it seems to have a schema ID. It is called for each scanned record.
   */
  void warnIfUndecoded(ReadableRecord record) {
    if (mayHint && FieldDecoder.hasSchemaId(record.raw())) {
      mayHint = false;
      out.warn("The values seem to have a schema: --decode prints and searches them as JSON.");
    }
    Optional<String> problem = record.problem();
    if (problem.isPresent()) {
      records++;
      if (reasons.size() < MAX_REASONS && reasons.add(problem.get())) {
        out.warn(
            "Offset %s of partition %s stays bytes. %s"
                .formatted(record.raw().offset(), record.raw().partition(), problem.get()));
      }
    }
  }

  void printUndecodedTotal() {
    if (records > reasons.size()) {
      out.warn("In all, %s could not be decoded.".formatted(Amounts.count(records, "record")));
    }
  }
}
