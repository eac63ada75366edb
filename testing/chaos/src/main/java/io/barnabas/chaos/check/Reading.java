package io.barnabas.chaos.check;

import java.util.Arrays;
import java.util.stream.LongStream;

/** The records that consumers were given in one partition. Immutable. */
public final class Reading {
  private final long[] offsets;
  private final long[] sortedValues;

  /**
   * A copy of the records that were read so far.
   *
   * @param values by offset
   */
  Reading(LongList values) {
    offsets =
        LongStream.range(0, values.size()).filter(at -> values.get(at) != LongList.NONE).toArray();
    sortedValues = Arrays.stream(offsets).map(values::get).sorted().toArray();
  }

  boolean contains(Value value) {
    return Arrays.binarySearch(sortedValues, value.packed()) >= 0;
  }

  /** The offsets of the records, in order. Markers and aborted records leave gaps. */
  public LongStream offsets() {
    return Arrays.stream(offsets);
  }
}
