package io.barnabas.tiering.format;

import io.barnabas.log.segment.LogSlice;
import io.barnabas.log.settings.LogDeclarations;
import io.barnabas.log.tiered.Upload;
import io.barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Writes, reads and deletes the three objects of a segment: its batches as they were on disk, its
 * {@link SegmentIndex} and its {@link Manifest}. The manifest is written last and deleted first.
 * All that is read is checked. Calls block. Thread-safe.
 */
public final class SegmentObjects {
  private static final int COMPARED_BYTES = 512 << 10;

  private final ObjectStore store;

  public SegmentObjects(ObjectStore store) {
    this.store = store;
  }

  /**
   * Uploads a segment's index, batches and manifest. After a failure, any of the objects may exist,
   * and the ID must not be used again.
   */
  public RemoteSegment write(SegmentId id, Upload upload) throws IOException {
    LogSlice batches = upload.batches();
    SegmentIndex index =
        new SegmentIndex(Chunk.divide(batches.regions()), batches.abortedTransactions());
    ByteBuffer indexObject =
        ChecksumFrame.write(id.indexKey(), index.encodedBytes(), index::writeTo);
    RemoteSegment segment =
        new RemoteSegment(
            id,
            upload.endOffset(),
            upload.lastEpoch(),
            batches.sizeBytes(),
            indexObject.remaining(),
            index.chunks().stream().mapToLong(Chunk::maxTimestampMs).max().orElse(-1));
    Manifest manifest = new Manifest(segment, upload.producers());
    store.put(id.indexKey(), indexObject);
    store.put(id.logKey(), batches.regions());
    String key = id.manifestKey();
    store.put(key, ChecksumFrame.write(key, manifest.encodedBytes(), manifest::writeTo));
    return segment;
  }

  public Manifest manifest(SegmentId id) throws IOException {
    // The producers in a larger manifest would not fit into this node's heap.
    int maxBytes = Math.clamp(LogDeclarations.PRODUCERS.bytes(), 0, 1 << 30);
    String key = id.manifestKey();
    return ChecksumFrame.read(key, store.get(key, maxBytes), in -> Manifest.readFrom(id, in));
  }

  public SegmentIndex index(RemoteSegment segment) throws IOException {
    String key = segment.id().indexKey();
    return ChecksumFrame.read(key, store.get(key, segment.indexBytes()), SegmentIndex::readFrom);
  }

  /**
   * Downloads a chunk and verifies its checksum. The buffers must have exactly the chunk's size
   * remaining, and their positions are not changed.
   */
  public void read(SegmentId id, Chunk chunk, List<ByteBuffer> targets) throws IOException {
    ByteBuffer[] views = targets.stream().map(ByteBuffer::slice).toArray(ByteBuffer[]::new);
    store.read(id.logKey(), chunk.position(), views);
    CRC32C crc = new CRC32C();
    for (ByteBuffer view : views) {
      crc.update(view.flip());
    }
    if ((int) crc.getValue() != chunk.checksum()) {
      throw new CorruptObjectException(id.logKey() + " at position " + chunk.position());
    }
  }

  /**
   * Whether the batches of consecutive segments, taken as one file, have a chunk's bytes at its
   * position.
   */
  public boolean containChunkBytes(List<RemoteSegment> segments, Chunk chunk) throws IOException {
    CRC32C crc = new CRC32C();
    ByteBuffer part = ByteBuffer.allocate(Math.min(COMPARED_BYTES, chunk.sizeBytes()));
    long position = chunk.position();
    long left = chunk.sizeBytes();
    for (RemoteSegment segment : segments) {
      while (left > 0 && position < segment.sizeBytes()) {
        int length =
            (int) Math.min(Math.min(left, part.capacity()), segment.sizeBytes() - position);
        store.read(segment.id().logKey(), position, part.clear().limit(length));
        crc.update(part.flip());
        position += length;
        left -= length;
      }
      position -= segment.sizeBytes();
    }
    return left == 0 && (int) crc.getValue() == chunk.checksum();
  }

  public void delete(SegmentId id) throws IOException {
    store.delete(id.manifestKey());
    store.delete(id.logKey());
    store.delete(id.indexKey());
  }
}
