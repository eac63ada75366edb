package io.barnabas.control.identity;

import io.barnabas.world.Randomness;
import org.apache.kafka.common.Uuid;

/** Draws unique ids. */
public final class NewIds {
  private NewIds() {}

  /**
   * Draws an id as Kafka does: version 4, not reserved, and without a leading dash, which would
   * look like an option on a command line.
   */
  public static Uuid draw(Randomness randomness) {
    Uuid id;
    do {
      long most = (randomness.nextLong() & ~0xf000L) | 0x4000L;
      long least = (randomness.nextLong() & ~(3L << 62)) | (1L << 63);
      id = new Uuid(most, least);
    } while (Uuid.RESERVED.contains(id) || id.toString().startsWith("-"));
    return id;
  }
}
