package io.barnabas.conformance.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.TakeoverCluster;
import io.barnabas.takeover.partition.BatchFile;
import io.barnabas.takeover.partition.LogScan;
import io.barnabas.world.real.RealWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/** The segment files of one replica. */
record Segments(Path folder) {
  static Segments of(TakeoverCluster cluster, int node, String topic) {
    return new Segments(cluster.data(node).resolve(topic + "-0"));
  }

  /** Kafka's files, after a takeover. */
  Segments kept() {
    return new Segments(folder.resolveSibling(".kafka").resolve(folder.getFileName()));
  }

  /** By their base offsets. */
  NavigableMap<Long, Path> files() throws IOException {
    return BatchFile.segmentsIn(RealWorld.create().disk(), folder);
  }

  Path first() throws IOException {
    return files().firstEntry().getValue();
  }

  /** One that is neither the first nor the last. */
  Path middle() throws IOException {
    List<Path> all = List.copyOf(files().values());
    assertThat(all).hasSizeGreaterThan(2);
    return all.get(all.size() / 2);
  }

  boolean hasEmptySecond() throws IOException {
    List<Path> all = List.copyOf(files().values());
    return all.size() > 2 && Files.size(all.get(1)) == 0;
  }

  boolean hasGap() throws IOException {
    var known = new LogScan.Known(0, 0, false, false);
    return LogScan.of(RealWorld.create().disk(), folder, known).hasGapFrom(0);
  }

  /** Whether Kafka's first segment is still a segment of the node. */
  boolean isFirstLinked() throws IOException {
    Path kafkas = kept().first();
    Path own = folder.resolve(kafkas.getFileName());
    return Files.exists(own) && Files.isSameFile(own, kafkas);
  }

  static MemoryRecords read(Path segment) throws IOException {
    return MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)));
  }

  /** The offset, timestamp and key of each record, in whichever format. */
  List<String> recordsFrom(long offset) throws IOException {
    List<String> records = new ArrayList<>();
    for (Path segment : files().values()) {
      for (var each : read(segment).records()) {
        if (each.offset() >= offset) {
          records.add(
              "%s at %s: %s".formatted(each.offset(), each.timestamp(), Utils.utf8(each.key())));
        }
      }
    }
    return records;
  }
}
