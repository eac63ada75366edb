package io.barnabas.cli.records;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.records.KeyPlacement;
import io.barnabas.admin.records.Partitioner;
import io.barnabas.admin.units.Amounts;
import io.barnabas.cli.text.Output;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partition of each record of {@code barnabas produce}, so that a key's records stay in
 * one partition. The topic is sampled when the first record needs that. Not thread-safe.
 */
final class PartitionChooser {
  /** After this many lines, a wrong partitioner has hardly any chance to have fitted them all. */
  private static final int LINES_OF_EVIDENCE = 32;

  private static final String REMEDY =
      "Choose with --partitioner, or with --partition. 'consume --key KEY --offsets' shows where"
          + " a key is.";

  private final PartitionOptions options;
  private final boolean leavesKeysToProducer;
  private final String topic;
  private final Supplier<KeyPlacement> sampler;
  private final Output out;

  /** The partitioners that would have chosen the partition of each imported key so far. */
  private final Set<Partitioner> fitImport = EnumSet.allOf(Partitioner.class);

  private @Nullable KeyPlacement placement;
  private Optional<Partitioner> detected = Optional.empty();
  private long importedKeys;
  private boolean hasWarned;

  PartitionChooser(
      PartitionOptions options,
      boolean producerHasPartitioner,
      String topic,
      Supplier<KeyPlacement> sampler,
      Output out) {
    this.options = options;
    leavesKeysToProducer = producerHasPartitioner && options.partitioner().isEmpty();
    this.topic = topic;
    this.sampler = sampler;
    this.out = out;
    options.partitioner().ifPresent(given -> fitImport.retainAll(Set.of(given)));
  }

  /**
   * Returns the partition for the record of a line, or null to leave it to the producer.
   *
   * @param partitions the number of the topic's partitions
   * @throws AdminException if the topic lacks the line's partition, or if the record may miss the
   *     earlier records that it is to replace or delete
   */
  @Nullable Integer choose(ProducerRecord<byte[], byte[]> record, long line, int partitions) {
    if (options.partition() != null) {
      return options.partition();
    }
    Integer named = options.ignoresPartitions() ? null : record.partition();
    if (named != null && named >= partitions) {
      throw new AdminException(
          "Line %s is for partition %s, but %s has %s: add partitions, or use --ignore-partitions."
              .formatted(line, named, topic, Amounts.count(partitions, "partition")));
    }
    byte[] key = record.key();
    if (key == null || partitions == 1 || leavesKeysToProducer) {
      return named;
    }
    if (named == null) {
      return options
          .partitioner()
          .orElseGet(() -> detect(key, record.value() == null))
          .partitionOf(key, partitions);
    }
    if (!options.keepsPartitions() && key.length > 0) {
      checkImported(key, named, line, partitions);
    }
    return named;
  }

  private Partitioner detect(byte[] key, boolean isTombstone) {
    KeyPlacement.Choice choice = placement().choose(key, isTombstone, REMEDY);
    choice
        .doubt()
        .ifPresent(doubt ->
            warnOnce("%s Keys are hashed with %s.".formatted(doubt, choice.partitioner())));
    detected = Optional.of(choice.partitioner());
    return choice.partitioner();
  }

  /**
   * Objects if producers will write the key to another partition than the line names. If the
   * topic's own records fit no known partitioner, nothing tells where they will.
   */
  private void checkImported(byte[] key, int named, long line, int partitions) {
    if (options.partitioner().isEmpty()) {
      if (placement().fitting().isEmpty()) {
        return;
      }
      fitImport.retainAll(placement().fitting());
    }
    importedKeys++;
    fitImport.removeIf(it -> it.partitionOf(key, partitions) != named);
    if (fitImport.isEmpty() && !hasWarned) {
      String objection =
          ("Line %s is for partition %s, but the input's partitions are not those that its keys"
                  + " have among the %s of %s. To place records by key, use --ignore-partitions"
                  + " and --partitioner. If the input is right, use --keep-partitions.")
              .formatted(line, named, Amounts.count(partitions, "partition"), topic);
      if (placement().isCompacted()) {
        throw new AdminException(objection);
      }
      warnOnce(objection);
    }
  }

  /**
   * Whether the next lines may still show that an import into a compacted topic must be refused.
   * The records so far should then wait, so that a refused import writes nothing.
   */
  boolean isCheckingImport() {
    return importedKeys > 0 && importedKeys < LINES_OF_EVIDENCE && placement().isCompacted();
  }

  /** The partitioner that was chosen from the topic's records, if any record needed one. */
  Optional<Partitioner> detected() {
    return detected;
  }

  private KeyPlacement placement() {
    if (placement == null) {
      placement = sampler.get();
    }
    return placement;
  }

  private void warnOnce(String warning) {
    if (!hasWarned) {
      out.warn(warning);
    }
    hasWarned = true;
  }
}
