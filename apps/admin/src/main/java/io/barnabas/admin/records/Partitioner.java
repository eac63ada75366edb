package io.barnabas.admin.records;

import java.util.zip.CRC32;
import org.apache.kafka.common.utils.Utils;

/**
 * The hashes with which Kafka's client libraries choose the partition of a key by default. The
 * constants are spelled as on the command line, and the first is preferred where several fit.
 */
public enum Partitioner {
  /** The Java client, kafka-python, KafkaJS and franz-go. */
  murmur2,
  /** librdkafka, and the programs that are built on it, such as kcat. */
  crc32,
  /** Sarama. */
  fnv1a;

  private static final int FNV_OFFSET_BASIS = 0x811c9dc5;
  private static final int FNV_PRIME = 0x01000193;

  public int partitionOf(byte[] key, int partitions) {
    long hash =
        switch (this) {
          case murmur2 -> Utils.toPositive(Utils.murmur2(key));
          case crc32 -> checksum(key);
          case fnv1a -> Math.abs((long) signedFnv1a(key));
        };
    return (int) (hash % partitions);
  }

  private static long checksum(byte[] key) {
    CRC32 checksum = new CRC32();
    checksum.update(key);
    return checksum.getValue();
  }

  private static int signedFnv1a(byte[] key) {
    int hash = FNV_OFFSET_BASIS;
    for (byte each : key) {
      hash = (hash ^ Byte.toUnsignedInt(each)) * FNV_PRIME;
    }
    return hash;
  }
}
