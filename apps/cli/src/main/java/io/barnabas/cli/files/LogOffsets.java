package io.barnabas.cli.files;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import io.barnabas.cli.text.Output;
import io.barnabas.cli.text.Table;
import io.barnabas.log.inspect.BatchHeader;
import io.barnabas.log.inspect.Corruption;
import io.barnabas.log.inspect.FileKind;
import io.barnabas.log.inspect.RecordPosition;
import io.barnabas.log.inspect.SegmentSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "offsets",
    description = {
      "Show the range of offsets and timestamps in each segment, or find the"
          + " record at an offset or a time.",
      "The exit code is 1 if a file is corrupt."
    })
final class LogOffsets extends FilesCommand {
  private static final Comparator<Path> BY_OFFSET =
      Comparator.comparing((Path file) -> String.valueOf(file.toAbsolutePath().getParent()))
          .thenComparingLong(file -> FileKind.baseOffset(file).orElse(Long.MAX_VALUE));

  @ArgGroup private @Nullable Wanted wanted;

  static final class Wanted {
    @Option(
        names = "--offset",
        paramLabel = "N",
        required = true,
        description = "Find the first record at or after this offset in each partition.")
    private @Nullable Long offset;

    @Option(
        names = "--time",
        paramLabel = "TIME",
        required = true,
        description =
            "Find the first record at or after this time in each partition. The time is"
                + " like 2026-11-21T13:00:00Z, or milliseconds since 1970.")
    private @Nullable String time;

    /**
     * Returns whether the given later segment begins at or before the offset being searched for, so
     * that the segment before it can be skipped.
     */
    private boolean isAtOrAfterStartOf(Path later) {
      return offset != null && FileKind.baseOffset(later).orElse(Long.MAX_VALUE) <= offset;
    }
  }

  @Override
  boolean run(List<Path> named, Output out) throws IOException {
    List<Path> files = new ArrayList<>(files(named, kind -> kind == FileKind.BATCHES));
    if (files.isEmpty()) {
      throw new AdminException("There are no .log files there.");
    }
    files.sort(BY_OFFSET);
    return wanted == null ? list(files, out) : find(files, wanted, out);
  }

  private boolean list(List<Path> files, Output out) throws IOException {
    List<Segment> json = new ArrayList<>();
    Table table =
        new Table(
            "FILE", ">SIZE", ">BATCHES", ">RECORDS", ">FIRST", ">LAST", "FIRST TIME", "LAST TIME");
    long damaged = 0;
    for (Path file : files) {
      SegmentSummary segment = SegmentSummary.of(disk(), file);
      damaged += segment.damaged();
      json.add(json(segment));
      table.add(
          file,
          Amounts.bytes(segment.sizeBytes()),
          Amounts.count(segment.batches()),
          Amounts.count(segment.records()),
          segment.firstOffset() < 0 ? "-" : segment.firstOffset(),
          segment.lastOffset() < 0 ? "-" : segment.lastOffset(),
          Amounts.time(segment.firstTimestampMs()),
          Amounts.time(segment.maxTimestampMs()));
    }
    if (out.isJson()) {
      out.json(json);
    } else {
      out.line(table);
      if (damaged > 0) {
        out.line(
            Amounts.count(damaged, "place")
                + " corrupt, which 'barnabas log verify' names; nothing in them is counted.");
      }
    }
    return damaged == 0;
  }

  private record Segment(
      Path file,
      long size,
      long batches,
      long records,
      OptionalLong firstOffset,
      OptionalLong lastOffset,
      OptionalLong firstTimestamp,
      OptionalLong maxTimestamp,
      long damaged) {}

  private static Segment json(SegmentSummary it) {
    return new Segment(
        it.file(),
        it.sizeBytes(),
        it.batches(),
        it.records(),
        emptyIfNegative(it.firstOffset()),
        emptyIfNegative(it.lastOffset()),
        emptyIfNegative(it.firstTimestampMs()),
        emptyIfNegative(it.maxTimestampMs()),
        it.damaged());
  }

  private boolean find(List<Path> files, Wanted wanted, Output out) throws IOException {
    long timeMs = wanted.time == null ? -1 : millis(wanted.time);
    List<Corruption> passed = new ArrayList<>();
    Path done = null;
    for (int i = 0; i < files.size(); i++) {
      Path file = files.get(i);
      Path folder = file.toAbsolutePath().getParent();
      Path next = i + 1 < files.size() ? files.get(i + 1) : null;
      boolean isPassed =
          next != null
              && Objects.equals(next.toAbsolutePath().getParent(), folder)
              && wanted.isAtOrAfterStartOf(next);
      if (isPassed || Objects.equals(folder, done)) {
        continue;
      }
      Optional<RecordPosition> place =
          wanted.offset == null
              ? RecordPosition.ofTime(disk(), file, timeMs, passed::add)
              : RecordPosition.ofOffset(disk(), file, wanted.offset, passed::add);
      if (place.isPresent()) {
        done = folder;
        show(place.get(), out);
      }
    }
    if (done == null) {
      throw new AdminException(
          wanted.offset == null
              ? "No record in these files has that time or a later one."
              : "No record in these files has that offset or a later one.");
    }
    if (!passed.isEmpty() && !out.isJson()) {
      out.line(
          Amounts.count(passed.size(), "place")
              + " before it are corrupt, and may have held an earlier record; 'barnabas log verify'"
              + " names them.");
    }
    return passed.isEmpty();
  }

  private record Found(
      Path file,
      long position,
      long size,
      long baseOffset,
      long lastOffset,
      long offset,
      long timestamp) {}

  private static void show(RecordPosition place, Output out) {
    BatchHeader batch = place.batch();
    Found it =
        new Found(
            place.file(),
            batch.position(),
            batch.sizeBytes(),
            batch.baseOffset(),
            batch.lastOffset(),
            place.offset(),
            place.timestampMs());
    out.show(
        it,
        "%s: offset %s of %s is in the batch of the offsets %s to %s at byte %s, %s bytes."
            .formatted(
                it.file(),
                it.offset(),
                Amounts.time(it.timestamp()),
                it.baseOffset(),
                it.lastOffset(),
                it.position(),
                it.size()));
  }

  private static long millis(String text) {
    if (text.matches("[0-9]{1,18}")) {
      return Long.parseLong(text);
    }
    return Times.parseMs(text)
        .orElseThrow(() ->
            new InvalidArgumentException(
                "'%s' is not a time: use a form such as 2026-11-21T13:00:00Z.".formatted(text)));
  }
}
