package io.barnabas.quorum.simulated;

/**
 * The bytes of one entry or snapshot. Each object is distinct, even from one with the same bytes.
 */
final class Content {
  private final byte[] bytes;

  public Content(byte[] bytes) {
    this.bytes = bytes.clone();
  }

  /** A copy. */
  byte[] bytes() {
    return bytes.clone();
  }
}
