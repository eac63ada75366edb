package io.barnabas.queues.state;

/** Why a record is {@link DeliveryState#ARCHIVING}. */
public enum DeadLetterCause {
  NONE(0),
  REJECTED(1),
  DELIVERY_LIMIT(2),
  EXPIRED(3);

  private final byte id;

  DeadLetterCause(int id) {
    this.id = (byte) id;
  }

  byte id() {
    return id;
  }

  /** Returns the cause with this stored code, or {@link #NONE} for a code from a newer release. */
  static DeadLetterCause of(byte id) {
    for (DeadLetterCause cause : values()) {
      if (cause.id == id) {
        return cause;
      }
    }
    return NONE;
  }
}
