package io.barnabas.log.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The files of another replica of a damaged log. Its methods wait for the disk or the network. */
public interface BatchSource {
  /** The first readable batches within some offsets; empty if there are none. */
  Optional<ReadableBatches> find(OffsetRange offsets) throws IOException;

  /** Reads a part of a segment's file, or less if the file ends first. */
  ByteBuffer read(long segmentBaseOffset, int position, int sizeBytes) throws IOException;
}
