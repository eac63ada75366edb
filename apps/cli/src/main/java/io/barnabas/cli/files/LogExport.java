package io.barnabas.cli.files;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.records.RecordContent;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.files.TransactionOutcomes.Outcome;
import io.barnabas.cli.text.Output;
import io.barnabas.log.inspect.BatchHeader;
import io.barnabas.log.inspect.BatchReader;
import io.barnabas.log.inspect.CorruptFileException;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.FileKind;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.Record;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "export",
    description = {
      "Print the records of a log, such as a set-aside folder, as input for"
          + " 'barnabas produce --format json'.",
      "Transaction markers and aborted transactions are left out. A transaction"
          + " whose marker is not in the files is exported, with a warning.",
      "Corrupt bytes are skipped, named on standard error, and make the exit code 1."
    })
final class LogExport extends FilesCommand {
  /** A partition's folder, which has a suffix if it is set aside. */
  private static final Pattern FOLDER =
      Pattern.compile("(.+?)-(\\d{1,9})(\\.[\\w-]{22,32}-(damaged|stray|future|delete))?");

  private static final int RECORDS_PER_FLUSH = 1_000;

  /**
   * One exported record, in the JSON format of {@code consume --json}. The topic and partition are
   * empty if they cannot be derived from the folder's name.
   */
  private record Line(
      @Json.OmitEmpty Optional<String> topic,
      @Json.OmitEmpty Optional<Integer> partition,
      long offset,
      long timestamp,
      TimestampType timestampType,
      @Json.Inline RecordContent content) {}

  @Option(names = "--aborted", description = "Export the records of aborted transactions, too.")
  private boolean withAborted;

  private long exportedRecords;
  private long abortedRecords;
  private long undecidedRecords;
  private boolean isIntact = true;

  @Override
  boolean run(List<Path> named, Output out) throws IOException {
    Map<Path, List<Path>> byFolder =
        files(named, FileKind.BATCHES::equals).stream()
            .map(file -> file.toAbsolutePath().normalize())
            .distinct()
            .collect(groupingBy(file -> file.resolveSibling(""), LinkedHashMap::new, toList()));
    for (Map.Entry<Path, List<Path>> folder : byFolder.entrySet()) {
      List<Path> segments = folder.getValue().stream().sorted().toList();
      TransactionOutcomes outcomes = TransactionOutcomes.read(disk(), segments);
      for (Path segment : segments) {
        export(segment, partitionOf(folder.getKey()), outcomes, out);
      }
    }
    flush(out);
    if (undecidedRecords > 0) {
      out.warn(
          "The export has %s of transactions whose outcome is not in these files."
              .formatted(Amounts.count(undecidedRecords, "record")));
    }
    if (abortedRecords > 0) {
      out.warn(
          "Left out %s of aborted transactions. --aborted exports them."
              .formatted(Amounts.count(abortedRecords, "record")));
    }
    return isIntact;
  }

  private static Optional<TopicPartition> partitionOf(Path folder) {
    Matcher name = FOLDER.matcher(String.valueOf(folder.getFileName()));
    return name.matches()
        ? Optional.of(new TopicPartition(name.group(1), Integer.parseInt(name.group(2))))
        : Optional.empty();
  }

  private void export(
      Path segment, Optional<TopicPartition> partition, TransactionOutcomes outcomes, Output out)
      throws IOException {
    try (BatchReader reader = BatchReader.open(disk(), segment)) {
      for (var region = reader.next(); region.isPresent(); region = reader.next()) {
        switch (region.get()) {
          case Corruption damage -> skip(damage, out);
          case BatchHeader batch -> {
            if (!batch.isControl()) {
              Outcome outcome =
                  batch.isTransactional() ? outcomes.outcomeOf(batch) : Outcome.COMMITTED;
              export(reader, batch, outcome, partition, out);
            }
          }
        }
      }
    }
  }

  private void export(
      BatchReader reader,
      BatchHeader batch,
      Outcome outcome,
      Optional<TopicPartition> partition,
      Output out)
      throws IOException {
    if (outcome == Outcome.ABORTED && !withAborted) {
      abortedRecords += batch.count();
      return;
    }
    try {
      reader.forEachRecord(
          batch,
          record -> {
            out.json(line(partition, batch, record));
            undecidedRecords += outcome == Outcome.UNKNOWN ? 1 : 0;
            if (++exportedRecords % RECORDS_PER_FLUSH == 0) {
              flush(out);
            }
            return true;
          });
    } catch (CorruptFileException e) {
      skip(e.damage(), out);
    }
  }

  private static Line line(Optional<TopicPartition> partition, BatchHeader batch, Record record) {
    return new Line(
        partition.map(TopicPartition::topic),
        partition.map(TopicPartition::partition),
        record.offset(),
        record.timestamp(),
        batch.isLogAppendTime() ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
        BatchPrinter.contentOf(record));
  }

  private void skip(Corruption damage, Output out) {
    isIntact = false;
    out.warn("Skipped in %s: %s.".formatted(damage.file(), damage.sentence()));
  }

  /**
   * Flushes the output, and throws if that fails. An operator may delete the folder after the
   * export, so an incomplete export must not report success.
   */
  private static void flush(Output out) {
    if (!out.flush()) {
      throw new AdminException(
          "The export is incomplete: its output is closed, or its disk is full.");
    }
  }
}
