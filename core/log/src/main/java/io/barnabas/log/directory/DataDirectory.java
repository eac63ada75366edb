package io.barnabas.log.directory;

import io.barnabas.log.recovery.OffsetRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/** The data directory of a log, as the log and its users need it. */
public interface DataDirectory {
  Path path();

  /** The error that took the directory out of use; empty while it works. */
  Optional<IOException> failure();

  /** As {@link DamagedFolders#unreadableFrom}. */
  Optional<OffsetRange> unreadableFrom(TopicIdPartition id, long offset);
}
