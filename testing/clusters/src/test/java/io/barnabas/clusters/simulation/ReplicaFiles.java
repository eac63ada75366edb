package io.barnabas.clusters.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.world.simulated.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** The files of one replica, in whichever data directory of its node they are. */
public record ReplicaFiles(SimulatedDisk disk, Path folder, TopicPartition partition) {
  public static final String HIGH_WATERMARKS = "replication-offset-checkpoint";

  public static ReplicaFiles of(Nodes nodes, int node, TopicPartition partition) {
    SimulatedDisk disk = nodes.on(node).disk();
    Path other = Path.of(Nodes.MORE_DATA, partition.toString());
    return new ReplicaFiles(
        disk, disk.exists(other) ? other : Path.of(Nodes.DATA, partition.toString()), partition);
  }

  public boolean exists() {
    return disk.exists(folder);
  }

  /** In the order of their offsets. */
  public List<Path> segments() throws IOException {
    return disk.list(folder).stream()
        .filter(name -> name.toString().endsWith(".log"))
        .sorted()
        .map(folder::resolve)
        .toList();
  }

  public static long baseOffset(Path segment) {
    return Long.parseLong(segment.getFileName().toString().replace(".log", ""));
  }

  /** Where its active segment begins; -1 without one. */
  public long lastBaseOffset() {
    try {
      return exists()
          ? segments().stream().mapToLong(ReplicaFiles::baseOffset).max().orElse(-1)
          : -1;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The offset below which it is compacted. */
  public long compactedEnd() {
    return checkpointed("cleaner-offset-checkpoint");
  }

  /** Its offset in a checkpoint file; 0 if that lacks it, or was just being replaced. */
  public long checkpointed(String file) {
    String prefix = "%s %s ".formatted(partition.topic(), partition.partition());
    try {
      return new String(disk.content(folder.resolveSibling(file)), UTF_8)
          .lines()
          .filter(line -> line.startsWith(prefix))
          .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
          .findFirst()
          .orElse(0);
    } catch (NoSuchFileException e) {
      return 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
