package io.barnabas.chaos.scenario.records;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.JavaProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Kafka's DumpLogSegments over a stopped broker's files. */
final class SegmentDump {
  private static final List<String> COMPLAINTS =
      List.of(
          "isvalid: false",
          "mismatch",
          "found ",
          "exception",
          "error",
          "secutive",
          "is followed by",
          "corrupt",
          "could not");

  /** The tool says this of the first record of every segment but the first, Kafka's own too. */
  private static final Pattern OF_EVERY_SEGMENT = Pattern.compile("\\s*-1 is followed by [0-9]+");

  private final Report report;
  private long batches;

  private SegmentDump(Report report) {
    this.report = report;
  }

  /** Dumps the logs of a topic's partitions with every record, and their indexes and snapshots. */
  static void check(Path dataDirectory, String topic, Report report)
      throws IOException, InterruptedException {
    SegmentDump dump = new SegmentDump(report);
    int files = 0;
    try (Stream<Path> folders = Files.list(dataDirectory)) {
      for (Path folder : folders.filter(f -> isPartition(f, topic)).sorted().toList()) {
        try (Stream<Path> inside = Files.list(folder)) {
          List<Path> dumped = inside.filter(SegmentDump::isDumped).sorted().toList();
          files += dumped.size();
          dump.read(dumped);
        }
      }
    }
    report.tell("- DumpLogSegments read %s files with %,d valid batches", files, dump.batches);
  }

  private static boolean isPartition(Path folder, String topic) {
    return folder.getFileName().toString().matches(topic + "-[0-9]+");
  }

  private static boolean isDumped(Path file) {
    return file.toString().matches(".*\\.(log|index|timeindex|snapshot)");
  }

  private void read(List<Path> files) throws IOException, InterruptedException {
    List<String> quickStart =
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmx256m",
            "--enable-native-access=ALL-UNNAMED");
    String names =
        files.stream().map(f -> f.toAbsolutePath().toString()).collect(Collectors.joining(","));
    Process process =
        new ProcessBuilder(
                JavaProcess.command(
                    quickStart,
                    ClassPaths.ofBuild().kafka(),
                    "org.apache.kafka.tools.DumpLogSegments",
                    List.of("--deep-iteration", "--files", names)))
            .redirectErrorStream(true)
            .start();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        take(line);
      }
    } finally {
      process.destroy();
    }
    if (process.waitFor() != 0) {
      report.complain("the tool failed for " + names);
    }
  }

  private void take(String line) {
    String lower = line.toLowerCase(Locale.ROOT);
    if (lower.contains("isvalid: true")) {
      batches++;
    }
    boolean complains =
        COMPLAINTS.stream().anyMatch(lower::contains)
            && !lower.startsWith("non-consecutive offsets in")
            && !OF_EVERY_SEGMENT.matcher(line).matches();
    if (complains) {
      report.complain(line);
    }
  }
}
