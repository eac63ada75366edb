package io.barnabas.records.stream;

/** The values of {@code replica.stream.mode}. Below feature level 4, the mode is always NEVER. */
public enum StreamMode {
  /** A follower opens a stream unless its round trip to the leader is very short. */
  AUTO,
  /** A follower opens a stream whatever the round trip is. */
  ALWAYS,
  /** The node neither opens nor serves streams. */
  NEVER
}
