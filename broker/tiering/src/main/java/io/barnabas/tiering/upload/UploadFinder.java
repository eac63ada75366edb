package io.barnabas.tiering.upload;

import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.state.LogKey;
import java.io.IOException;
import java.util.List;

/** Finds a partition's segments in the bucket, whether they are listed or not. Calls block. */
public interface UploadFinder {
  /**
   * The complete uploads of the key's generation whose base offsets are in a range, in the order in
   * which they were written.
   */
  List<RemoteSegment> find(LogKey key, long fromOffset, long toOffset) throws IOException;
}
