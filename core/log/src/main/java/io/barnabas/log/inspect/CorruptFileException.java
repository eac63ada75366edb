package io.barnabas.log.inspect;

import java.io.IOException;

/** Corruption that ends the reading of a file. */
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
