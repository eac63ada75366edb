package io.barnabas.log.recovery;

/** The offsets from one up to another, which is not included. */
public record OffsetRange(long fromOffset, long toOffset) {
  public long count() {
    return toOffset - fromOffset;
  }

  /** Names the first and the last offset. */
  @Override
  public String toString() {
    return fromOffset + " to " + (toOffset - 1);
  }
}
