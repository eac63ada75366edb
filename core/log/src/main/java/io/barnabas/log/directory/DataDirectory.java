package io.barnabas.log.directory;

import io.barnabas.log.recovery.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/** The view of a data directory that its logs and their users need. */
public interface DataDirectory {
  Path path();

  /** Returns the I/O error that made the data directory fail, or empty while it works. */
  Optional<IOException> failure();

  /**
   * Returns the first range of a partition's lost offsets that ends above the given offset and
   * whose loss no operator has accepted. Consumers must not read past such a range.
   */
  Optional<OffsetRange> nextUnacceptedLoss(TopicIdPartition id, long offset);
}
