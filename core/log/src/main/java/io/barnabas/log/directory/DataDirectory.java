package io.barnabas.log.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The data directory of a log, as the log and its users need it. */
public interface DataDirectory {
  Path path();

  /** The error that took the directory out of use; empty while it works. */
  Optional<IOException> failure();
}
