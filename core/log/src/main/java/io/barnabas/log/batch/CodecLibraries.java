package io.barnabas.log.batch;

import io.barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses where the native libraries of snappy and zstd are unpacked. By default they go to the
 * temporary directory when the first record needs them, but in many containers that directory is
 * read-only or mounted noexec.
 */
public final class CodecLibraries {
  private static final Logger LOG = LoggerFactory.getLogger(CodecLibraries.class);

  /** The folder in a data directory into which the native libraries are unpacked. */
  private static final String FOLDER = ".libraries";

  /**
   * The system properties that set the directory for unpacking snappy's and zstd's native library.
   */
  private static final List<String> PROPERTIES =
      List.of("org.xerial.snappy.tempdir", "ZstdTempFolder");

  private static final String ADVICE =
      "Start the node with BARNABAS_JVM_OPTIONS=-Djava.io.tmpdir=DIR, where DIR can be written to"
          + " and is not mounted noexec";

  private CodecLibraries() {}

  /**
   * Directs the native libraries to a data directory if they cannot be loaded from the temporary
   * directory. Must run before the first record arrives, because a library that failed to load is
   * never tried again.
   *
   * @param dataDirectories the data directories whose locks this process holds
   */
  public static void chooseUnpackDirectory(Disk disk, List<Path> dataDirectories) {
    List<String> unset =
        PROPERTIES.stream().filter(name -> System.getProperty(name) == null).toList();
    Path usual = Path.of(System.getProperty("java.io.tmpdir"));
    Optional<Path> found = findUsableDirectory(disk, usual, dataDirectories);
    if (unset.isEmpty() || found.equals(Optional.of(usual))) {
      return;
    }
    if (found.isEmpty()) {
      LOG.warn(
          "Records that are compressed with snappy or zstd will be refused, as their libraries can"
              + " be loaded neither from {} nor from a data directory. {}",
          usual,
          ADVICE);
      return;
    }
    String folder = found.get().toAbsolutePath().toString();
    unset.forEach(name -> System.setProperty(name, folder));
    LOG.info("The snappy and zstd libraries go to {}, because {} cannot hold them", folder, usual);
  }

  /**
   * Returns the first directory from which native libraries can be loaded, preferring the temporary
   * directory. Also removes libraries that a killed process has left in the data directories.
   */
  static Optional<Path> findUsableDirectory(
      Disk disk, Path usual, Collection<Path> dataDirectories) {
    Optional<Path> found = disk.canLoadLibrariesFrom(usual) ? Optional.of(usual) : Optional.empty();
    for (Path directory : dataDirectories) {
      Path folder = directory.resolve(FOLDER);
      try {
        Disk.deleteWithFiles(disk, folder);
        if (found.isEmpty()) {
          disk.createDirectories(folder);
          found = Optional.of(folder).filter(disk::canLoadLibrariesFrom);
        }
        if (found.isEmpty()) {
          disk.delete(folder);
        }
      } catch (IOException e) {
        LOG.warn("{} cannot hold the libraries of snappy and zstd: {}", folder, e.getMessage());
      }
    }
    return found;
  }

  /**
   * Throws if a codec failed because its native library cannot be loaded, and returns if the
   * records themselves are unreadable.
   *
   * @param failure the exception that the codec threw
   * @throws KafkaStorageException if the library cannot be loaded. The producer then retries: its
   *     records are valid, and a node with other JVM options accepts them
   */
  public static void throwIfLibraryFailedToLoad(CompressionType type, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LinkageError) {
        // Only the first failure is logged. From the second on, the JVM throws
        // NoClassDefFoundError.
        if (!(cause instanceof NoClassDefFoundError)) {
          LOG.error(
              "Records that are compressed with {} are refused, as its library does not load. {}",
              type.name,
              ADVICE,
              cause);
        }
        throw new KafkaStorageException(
            "The library of %s does not load at this node, whose log says more"
                .formatted(type.name),
            cause);
      }
    }
  }
}
