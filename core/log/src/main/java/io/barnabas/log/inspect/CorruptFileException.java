package io.barnabas.log.inspect;

import java.io.IOException;

/** Thrown when corruption prevents the rest of a file from being read. */
public final class CorruptFileException extends IOException {
  private final transient Corruption damage;

  CorruptFileException(Corruption damage) {
    super(damage.file() + " " + damage.sentence());
    this.damage = damage;
  }

  public Corruption damage() {
    return damage;
  }
}
