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
 * The native libraries of snappy and zstd, which kafka-clients unpacks into the temporary directory
 * when the first record needs them. In many containers that directory is read-only or mounted
 * noexec.
 */
public final class CodecLibraries {
  private static final Logger LOG = LoggerFactory.getLogger(CodecLibraries.class);

  /** The libraries' folder in a data directory. */
  private static final String FOLDER = ".libraries";

  /** The system properties that name another directory to the two. */
  private static final List<String> PROPERTIES =
      List.of("org.xerial.snappy.tempdir", "ZstdTempFolder");

  private static final String ADVICE =
      "Start the node with BARNABAS_JVM_OPTIONS=-Djava.io.tmpdir=DIR, where DIR can be written to"
          + " and is not mounted noexec";

  private CodecLibraries() {}

  /**
   * Has the libraries unpacked into a data directory if the temporary directory takes none. Must
   * run before the first record comes: a library that failed to load is never tried again.
   *
   * @param dataDirectories whose locks this process holds
   */
  public static void place(Disk disk, List<Path> dataDirectories) {
    List<String> unset =
        PROPERTIES.stream().filter(name -> System.getProperty(name) == null).toList();
    Path usual = Path.of(System.getProperty("java.io.tmpdir"));
    Optional<Path> found = find(disk, usual, dataDirectories);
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
    LOG.info("The libraries of snappy and zstd go to {}, as {} takes none", folder, usual);
  }

  /**
   * The first directory that takes libraries. Removes libraries that a killed process left behind.
   */
  static Optional<Path> find(Disk disk, Path usual, Collection<Path> dataDirectories) {
    Optional<Path> found = disk.takesLibraries(usual) ? Optional.of(usual) : Optional.empty();
    for (Path directory : dataDirectories) {
      Path folder = directory.resolve(FOLDER);
      try {
        Disk.deleteWithFiles(disk, folder);
        if (found.isEmpty()) {
          disk.createDirectories(folder);
          found = Optional.of(folder).filter(disk::takesLibraries);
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
   * Tells a library that does not load from unreadable records.
   *
   * @param failure a codec's exception
   * @throws KafkaStorageException if the library does not load. A producer then tries again: its
   *     records are good, and a node with other JVM options takes them
   */
  public static void check(CompressionType type, Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LinkageError) {
        // From the second time on the JVM throws NoClassDefFoundError.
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
