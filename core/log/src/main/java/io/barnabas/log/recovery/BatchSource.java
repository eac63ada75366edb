package io.barnabas.log.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The files of another replica of a damaged log. Its methods wait for the disk or the network. */
public interface BatchSource {
  /** The first readable batches within some offsets; empty if there are none. */
  Optional<ReadableBatches> find(OffsetRange offsets) throws IOException;

  /** Reads a part of the batches that were found, or less if their file has become shorter. */
  ByteBuffer read(ReadableBatches batches, int skippedBytes, int sizeBytes) throws IOException;

  /** A source that also offers what only a replica's set-aside folder has. */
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
