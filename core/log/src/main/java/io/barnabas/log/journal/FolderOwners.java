package io.barnabas.log.journal;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;

/** Tells whose a partition's folder is now. */
@FunctionalInterface
public interface FolderOwners {
  /** Whether the folder exists and is that of this topic's partition. */
  boolean isOf(Path folder, Uuid topicId) throws IOException;
}
