package io.barnabas.tiering.read;

import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.tiered.Upload;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.world.FileRegion;
import io.barnabas.world.MemoryFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Uploads segments for tests. Each batch has one record. */
final class UploadedSegments implements SegmentLookup {
  private static final Uuid TOPIC = new Uuid(1, 2);

  private final SegmentObjects objects;
  private final List<RemoteSegment> segments = new ArrayList<>();

  UploadedSegments(SegmentObjects objects) {
    this.objects = objects;
  }

  static TopicIdPartition partition(int number) {
    return new TopicIdPartition(TOPIC, number, "events");
  }

  static ByteBuffer[] batches(long firstOffset, int valueBytes, long... timestampsMs) {
    ByteBuffer[] batches = new ByteBuffer[timestampsMs.length];
    Arrays.setAll(
        batches,
        i ->
            MemoryRecords.withRecords(
                    firstOffset + i,
                    Compression.NONE,
                    3,
                    new SimpleRecord(timestampsMs[i], new byte[valueBytes]))
                .buffer());
    return batches;
  }

  RemoteSegment add(
      int partition, long endOffset, ByteBuffer[] batches, AbortedTransaction... aborted)
      throws IOException {
    long base = lastSegment(partition(partition)).map(RemoteSegment::endOffset).orElse(0L);
    MemoryFile file = new MemoryFile(batches);
    LogSlice slice =
        LogSlice.ofRemote(
            List.of(new FileRegion(file, 0, (int) file.size())), List.of(aborted), () -> {});
    Upload upload = new Upload(base, endOffset, 3, slice, ByteBuffer.allocate(7));
    segments.add(objects.write(new SegmentId("cluster", TOPIC, partition, base, 4, -1), upload));
    return segments.getLast();
  }

  void expireOldest() {
    segments.removeFirst();
  }

  private Stream<RemoteSegment> above(TopicIdPartition id, long offset) {
    return segments.stream()
        .filter(each -> each.id().partition() == id.partition() && each.endOffset() > offset);
  }

  @Override
  public Optional<RemoteSegment> firstSegment(TopicIdPartition id, long offset, long timestampMs) {
    return above(id, offset).filter(each -> each.maxTimestampMs() >= timestampMs).findFirst();
  }

  @Override
  public Optional<RemoteSegment> segmentWithMaxTimestamp(TopicIdPartition id, long offset) {
    return above(id, offset).max(Comparator.comparingLong(RemoteSegment::maxTimestampMs));
  }

  @Override
  public Optional<RemoteSegment> lastSegment(TopicIdPartition id) {
    return above(id, 0).reduce((_, later) -> later);
  }

  @Override
  public boolean isRestored(RemoteSegment segment) {
    return false;
  }
}
