package io.barnabas.log.journal;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;

/** Tells a journal replay which topic a partition's folder currently belongs to. */
@FunctionalInterface
public interface FolderOwners {
  /** Returns whether the folder exists and belongs to the topic with this ID. */
  boolean belongsTo(Path folder, Uuid topicId) throws IOException;
}
