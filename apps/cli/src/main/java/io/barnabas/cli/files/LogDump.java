package io.barnabas.cli.files;

import io.barnabas.cli.text.Output;
import io.barnabas.log.inspect.BatchHeader;
import io.barnabas.log.inspect.BatchReader;
import io.barnabas.log.inspect.CorruptFileException;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.FileKind;
import io.barnabas.log.inspect.IndexEntry;
import io.barnabas.log.inspect.IndexReader;
import io.barnabas.log.inspect.SmallFiles;
import io.barnabas.log.journal.JournalContent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "dump",
    description = {
      "Show the batches in segment files, and the entries of indexes, snapshots,"
          + " checkpoints and journals.",
      "Corrupt bytes are marked, and make the exit code 1."
    })
final class LogDump extends FilesCommand {
  @Option(
      names = {"-r", "--records"},
      description = "Show the records in the batches, too.")
  private boolean withRecords;

  private boolean isGood = true;

  @Override
  boolean run(List<Path> named, Output out) throws IOException {
    List<Path> files = files(named, kind -> true);
    for (Path file : files) {
      if (!out.isJson() && files.size() > 1) {
        out.line(file + ":");
      }
      try {
        dump(file, out);
      } catch (CorruptFileException e) {
        reportCorruption(e.damage(), out);
      }
      if (!out.flush()) {
        break;
      }
    }
    return isGood;
  }

  private void reportCorruption(Corruption damage, Output out) {
    isGood = false;
    show(damage, "CORRUPT: " + damage.sentence(), out);
  }

  private void dump(Path file, Output out) throws IOException {
    switch (FileKind.of(file).orElseThrow()) {
      case BATCHES -> dumpBatches(file, out);
      case OFFSET_INDEX -> {
        try (IndexReader<IndexEntry.OfOffset> entries = IndexReader.offsets(disk(), file)) {
          for (var entry = entries.next(); entry.isPresent(); entry = entries.next()) {
            printEntry(
                file,
                out,
                "index",
                Map.entry("offset", entry.get().offset()),
                Map.entry("position", entry.get().position()));
          }
        }
      }
      case TIME_INDEX -> {
        try (IndexReader<IndexEntry.OfTime> entries = IndexReader.times(disk(), file)) {
          for (var entry = entries.next(); entry.isPresent(); entry = entries.next()) {
            printEntry(
                file,
                out,
                "timeindex",
                Map.entry("timestamp", entry.get().timestampMs()),
                Map.entry("offset", entry.get().offset()));
          }
        }
      }
      case TRANSACTION_INDEX -> dumpAbortedTransactions(file, out);
      case PRODUCERS -> dumpProducerSnapshot(file, out);
      case LEADER_EPOCHS -> {
        for (SmallFiles.EpochStart start : SmallFiles.readLeaderEpochs(disk(), file)) {
          printEntry(
              file,
              out,
              "leaderEpoch",
              Map.entry("epoch", start.epoch()),
              Map.entry("startOffset", start.startOffset()));
        }
      }
      case OFFSETS -> {
        for (SmallFiles.PartitionOffset noted : SmallFiles.readOffsetCheckpoint(disk(), file)) {
          printEntry(
              file,
              out,
              "checkpoint",
              Map.entry("topic", noted.partition().topic()),
              Map.entry("partition", noted.partition().partition()),
              Map.entry("offset", noted.offset()));
        }
      }
      case JOURNAL -> {
        for (JournalContent.Entry entry : JournalContent.read(disk(), file)) {
          printEntry(
              file,
              out,
              "journal",
              Map.entry("round", entry.round()),
              Map.entry("oldestNeeded", entry.oldestNeeded()),
              Map.entry("partition", entry.partition()),
              Map.entry("segment", entry.segment()),
              Map.entry("position", entry.position()),
              Map.entry("bytes", entry.bytes()));
        }
      }
      case PROPERTIES ->
          SmallFiles.readProperties(disk(), file)
              .forEach((name, value) -> printEntry(file, out, "property", Map.entry(name, value)));
    }
  }

  private void dumpBatches(Path file, Output out) throws IOException {
    BatchPrinter printer = new BatchPrinter(file, withRecords, out);
    try (BatchReader reader = BatchReader.open(disk(), file)) {
      for (var piece = reader.next(); piece.isPresent(); piece = reader.next()) {
        switch (piece.get()) {
          case Corruption damage -> reportCorruption(damage, out);
          case BatchHeader batch -> {
            try {
              printer.print(reader, batch);
            } catch (CorruptFileException e) {
              reportCorruption(e.damage(), out);
            }
          }
        }
        if (printer.isOutputClosed()) {
          return;
        }
      }
    }
  }

  private void dumpAbortedTransactions(Path file, Output out) throws IOException {
    try (IndexReader<IndexEntry.OfAborted> entries = IndexReader.aborted(disk(), file)) {
      for (var entry = entries.next(); entry.isPresent(); entry = entries.next()) {
        printEntry(
            file,
            out,
            "abortedTransaction",
            Map.entry("producerId", entry.get().producerId()),
            Map.entry("firstOffset", entry.get().firstOffset()),
            Map.entry("lastOffset", entry.get().lastOffset()),
            Map.entry("lastStableOffset", entry.get().lastStableOffset()));
      }
    }
  }

  private void dumpProducerSnapshot(Path file, Output out) throws IOException {
    for (SmallFiles.Producer producer : SmallFiles.readProducerSnapshot(disk(), file)) {
      printEntry(
          file,
          out,
          "producer",
          Map.entry("producerId", producer.producerId()),
          Map.entry("producerEpoch", producer.epoch()),
          Map.entry("lastSequence", producer.lastSequence()),
          Map.entry("lastOffset", producer.lastOffset()),
          Map.entry("offsetDelta", producer.offsetDelta()),
          Map.entry("lastTimestamp", producer.lastTimestampMs()),
          Map.entry("coordinatorEpoch", producer.coordinatorEpoch()),
          Map.entry("transactionStart", producer.transactionStart()));
    }
  }

  /**
   * Prints one entry of an index or checkpoint file as names and values. JSON output also includes
   * the file and the entry's type.
   */
  @SafeVarargs
  private static void printEntry(
      Path file, Output out, String type, Map.Entry<String, ?>... namesAndValues) {
    if (out.isJson()) {
      Map<String, @Nullable Object> json = new LinkedHashMap<>();
      json.put("file", file.toString());
      json.put("type", type);
      for (Map.Entry<String, ?> entry : namesAndValues) {
        json.put(entry.getKey(), entry.getValue());
      }
      out.json(json);
      return;
    }
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, ?> entry : namesAndValues) {
      text.append(text.isEmpty() ? "" : ", ").append(entry.getKey()).append(' ');
      text.append(entry.getValue());
    }
    out.line(text);
  }
}
