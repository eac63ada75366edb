package io.barnabas.bench.traffic;

import java.util.Random;
import java.util.Set;

/**
 * The clients of a load, and what they send. All records have values of 1,000 bytes.
 *
 * @param batchesPerBurst how many of a producer's batches are due at the same moment
 * @param groups how many times each record is consumed
 */
public record Shape(
    int producers,
    int partitions,
    int recordsPerBatch,
    int batchesPerBurst,
    int groups,
    Set<Trait> traits) {
  public static final int RECORD_BYTES = 1_000;

  /** A difference from the defaults of Kafka's clients. */
  public enum Trait {
    KEYS,
    ZSTD,
    TLS,
    /** The Java producer has {@code linger.ms=0}, and takes the partitions in turn. */
    NO_LINGER
  }

  /** Producers that send each record by itself. */
  public static Shape ofSingleRecords(int producers, int partitions, int groups) {
    return new Shape(producers, partitions, 1, 1, groups, Set.of(Trait.NO_LINGER));
  }

  public boolean has(Trait trait) {
    return traits.contains(trait);
  }

  int recordsPerBurst() {
    return recordsPerBatch * batchesPerBurst;
  }

  /** Random capital letters, as ProducerPerformance sends them. */
  static byte[] letters(Random random, int count) {
    byte[] letters = new byte[count];
    for (int i = 0; i < count; i++) {
      letters[i] = (byte) ('A' + random.nextInt(26));
    }
    return letters;
  }
}
