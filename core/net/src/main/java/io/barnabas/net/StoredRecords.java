package io.barnabas.net;

import io.barnabas.world.FileRegion;
import java.util.List;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/**
 * Records of a response that the connection sends directly from their files. They keep the files
 * open, so their creator must pass them to {@link Call#respond} or close them.
 */
public final class StoredRecords implements BaseRecords, AutoCloseable {
  private final List<FileRegion> regions;
  private final int sizeBytes;
  private final Runnable release;

  /**
   * Wraps file regions whose files stay open until {@link #close}.
   *
   * @param release releases the files; must be safe to run twice
   */
  public StoredRecords(List<FileRegion> regions, int sizeBytes, Runnable release) {
    this.regions = regions;
    this.sizeBytes = sizeBytes;
    this.release = release;
  }

  /** Returns the file regions that hold the records, in the order in which they are sent. */
  public List<FileRegion> regions() {
    return regions;
  }

  @Override
  public int sizeInBytes() {
    return sizeBytes;
  }

  /** Not supported: the connection writes the regions itself. */
  @Override
  public RecordsSend<? extends BaseRecords> toSend() {
    throw new UnsupportedOperationException("Stored records are written by their connection");
  }

  /** Releases the files. Safe to repeat. */
  @Override
  public void close() {
    release.run();
  }
}
