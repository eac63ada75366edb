package io.barnabas.queues.state;

/** The state of a record in a share partition. */
public enum DeliveryState {
  AVAILABLE(0),
  /** Locked by a member. Leaders do not store locks. */
  ACQUIRED(1),
  ACKNOWLEDGED(2),
  /** No longer delivered, but its dead letter is not written yet. */
  ARCHIVING(3),
  ARCHIVED(4);

  private final byte id;

  DeliveryState(int id) {
    this.id = (byte) id;
  }

  /** Returns the code of this delivery state in Kafka's requests and records. */
  public byte id() {
    return id;
  }

  /** Whether the state is final. */
  public boolean finished() {
    return this == ACKNOWLEDGED || this == ARCHIVED;
  }

  /** The state with this code. Throws {@link IllegalArgumentException} if there is none. */
  public static DeliveryState of(byte id) {
    for (DeliveryState state : values()) {
      if (state.id == id) {
        return state;
      }
    }
    throw new IllegalArgumentException("Unknown delivery state " + id + ".");
  }
}
