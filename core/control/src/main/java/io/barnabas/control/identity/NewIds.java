package io.barnabas.control.identity;

import io.barnabas.world.Randomness;
import org.apache.kafka.common.Uuid;

/** Generates random unique IDs. */
public final class NewIds {
  private NewIds() {}

  /**
   * Generates a random ID as Kafka does: a version 4 UUID that is not reserved and has no leading
   * dash, which would look like an option on a command line.
   */
  public static Uuid generate(Randomness randomness) {
    Uuid id;
    do {
      long most = (randomness.nextLong() & ~0xf000L) | 0x4000L;
      long least = (randomness.nextLong() & ~(3L << 62)) | (1L << 63);
      id = new Uuid(most, least);
    } while (Uuid.RESERVED.contains(id) || id.toString().startsWith("-"));
    return id;
  }
}
