package io.barnabas.bench.trial;

/**
 * How much is sent.
 *
 * @param rawMiB values of a load by the raw client, MiB
 * @param toolMiB values of a load by Kafka's own client, MiB
 * @param fixedRateSeconds how long the fixed rate lasts, after a warm-up of a third of it
 * @param idleSeconds how long a broker is left alone before its memory is read
 * @param veryManyPartitions how many partitions are very many
 * @param steadySeconds how long clients are watched before a fault
 * @param faultLimitSeconds how long a fault lasts if nothing moves on in spite of it
 * @param transactionSeconds how long each load of transactions lasts
 * @param countedWords how many words Kafka Streams counts, after a warm-up of half as many
 * @param queueSeconds how long each load of a share group lasts
 * @param minuteSeconds how long an overload lasts that should take a minute
 * @param warmUpSeconds when a warm-up ends although the CPU per GB is not flat
 * @param loadSeconds how long each load of a warm broker lasts
 */
public record Sizes(
    int rawMiB,
    int toolMiB,
    int fixedRateSeconds,
    int idleSeconds,
    int veryManyPartitions,
    int steadySeconds,
    int faultLimitSeconds,
    int transactionSeconds,
    int countedWords,
    int queueSeconds,
    int minuteSeconds,
    int warmUpSeconds,
    int loadSeconds) {

  public static final Sizes FULL =
      new Sizes(1024, 256, 15, 10, 10_000, 1, 12, 5, 600_000, 4, 60, 20, 4);
  public static final Sizes QUICK = new Sizes(128, 64, 3, 2, 2_000, 1, 12, 1, 40_000, 1, 15, 4, 1);

  public long rawRecords(int recordBytes) {
    return (long) rawMiB * (1 << 20) / recordBytes;
  }

  public long toolRecords(int recordBytes) {
    return (long) toolMiB * (1 << 20) / recordBytes;
  }
}
