package io.barnabas.tiering.format;

import java.nio.ByteBuffer;

/**
 * What a restore or a new replica needs of a segment.
 *
 * @param producers the producer snapshot at the segment's end
 */
public record Manifest(RemoteSegment segment, ByteBuffer producers) {
  private static final int SEGMENT_BYTES = 32;

  int encodedBytes() {
    return SEGMENT_BYTES + producers.remaining();
  }

  void writeTo(ByteBuffer out) {
    out.putLong(segment.endOffset()).putInt(segment.lastEpoch()).putLong(segment.sizeBytes());
    out.putInt(segment.indexBytes()).putLong(segment.maxTimestampMs()).put(producers.duplicate());
  }

  static Manifest readFrom(SegmentId id, ByteBuffer in) {
    RemoteSegment segment =
        new RemoteSegment(id, in.getLong(), in.getInt(), in.getLong(), in.getInt(), in.getLong());
    return new Manifest(segment, in.slice());
  }
}
