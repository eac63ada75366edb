package io.barnabas.log.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Another replica's log, from which a damaged log copies batches during a repair. Its methods wait
 * for the disk or the network.
 */
public interface BatchSource {
  /**
   * Returns the first stretch of readable batches within an offset range, or empty if there is
   * none.
   */
  Optional<ReadableBatches> find(OffsetRange offsets) throws IOException;

  /**
   * Reads a part of the bytes of batches that {@link #find} has returned. The result is shorter if
   * their file has shrunk.
   */
  ByteBuffer read(ReadableBatches batches, int skippedBytes, int sizeBytes) throws IOException;

  /**
   * Returns a source that prefers this source's batches, and uses a replica's set-aside folder for
   * the offsets that this source lacks.
   */
  default BatchSource orElse(BatchSource setAside) {
    BatchSource live = this;
    return new BatchSource() {
      @Override
      public Optional<ReadableBatches> find(OffsetRange offsets) throws IOException {
        Optional<ReadableBatches> found = live.find(offsets);
        long lackedBelow = found.map(ReadableBatches::fromOffset).orElse(offsets.toOffset());
        return lackedBelow <= offsets.fromOffset()
            ? found
            : setAside.find(new OffsetRange(offsets.fromOffset(), lackedBelow)).or(() -> found);
      }

      @Override
      public ByteBuffer read(ReadableBatches batches, int skippedBytes, int sizeBytes)
          throws IOException {
        return (batches.isSetAside() ? setAside : live).read(batches, skippedBytes, sizeBytes);
      }
    };
  }
}
