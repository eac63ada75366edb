package io.barnabas.cli.records;

import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.records.Partitioner;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code barnabas produce} that decide the partition of a record. */
final class PartitionOptions {
  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "The partition. Default: by key, or spread over all.")
  private @Nullable Integer partition;

  @Option(
      names = "--partitioner",
      paramLabel = "HASH",
      description =
          "The hash that gives a key its partition: murmur2 (Java), crc32 (librdkafka, kcat) or"
              + " fnv1a (Sarama). Default: the one that fits the topic's records, or murmur2.")
  private @Nullable Partitioner partitioner;

  @Option(
      names = "--ignore-partitions",
      description =
          "With --format json: ignore the partitions in the input, and choose them by key.")
  private boolean ignoresPartitions;

  @Option(
      names = "--keep-partitions",
      description =
          "With --format json: use the partitions in the input, even if they do not fit the keys.")
  private boolean keepsPartitions;

  void refuseConflicts() {
    if (partition != null && (partitioner != null || keepsPartitions)) {
      throw new InvalidArgumentException(
          "--partition decides for all records: leave out --partitioner and --keep-partitions.");
    }
    if (ignoresPartitions && keepsPartitions) {
      throw new InvalidArgumentException(
          "Give --ignore-partitions or --keep-partitions, not both.");
    }
  }

  @Nullable Integer partition() {
    return partition;
  }

  Optional<Partitioner> partitioner() {
    return Optional.ofNullable(partitioner);
  }

  boolean ignoresPartitions() {
    return ignoresPartitions;
  }

  boolean keepsPartitions() {
    return keepsPartitions;
  }
}
