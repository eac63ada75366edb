package io.barnabas.control.identity;

import io.barnabas.log.directory.KafkaFiles;
import io.barnabas.log.journal.JournalMarker;
import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Records in a data directory's {@code meta.properties} whether the directory has a journal.
 * Releases without journals refuse such a directory, and accept it again once the journal is
 * removed.
 */
public record DirectoryFormat(Disk disk, Path directory) implements JournalMarker {
  @Override
  public void set() throws IOException {
    write(MetaProperties.JOURNALLED);
  }

  @Override
  public void clear() throws IOException {
    // While Kafka's files are kept, the journalled format stays: Kafka refuses it too, and must not
    // start here by mistake.
    if (!KafkaFiles.existIn(disk, directory)) {
      write(MetaProperties.PLAIN);
    }
  }

  @Override
  public State state() throws IOException {
    Optional<MetaProperties> found = MetaProperties.read(disk, directory);
    if (found.isEmpty() || KafkaFiles.existIn(disk, directory)) {
      return State.UNKNOWN;
    }
    return found.get().format() == MetaProperties.JOURNALLED ? State.SET : State.CLEAR;
  }

  private void write(int format) throws IOException {
    Optional<MetaProperties> found = MetaProperties.read(disk, directory);
    if (found.isPresent() && found.get().format() != format) {
      found.get().withFormat(format).write(disk, directory);
    }
  }
}
