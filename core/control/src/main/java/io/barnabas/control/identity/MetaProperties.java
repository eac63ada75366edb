package io.barnabas.control.identity;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The content of Kafka's file {@code meta.properties}, extended by the directory's data format. A
 * release whose data this release cannot read must raise both the format and the file's version,
 * because the first releases ignore the format but refuse another version.
 *
 * @param clusterId empty until the node has first reached its cluster
 * @param directoryId empty in files of old Kafka releases
 * @param format {@link #UNSTATED}, {@link #PLAIN} or {@link #JOURNALLED}
 */
record MetaProperties(
    Optional<String> clusterId, int nodeId, Optional<Uuid> directoryId, int format) {
  static final String NAME = "meta.properties";

  /**
   * The data format value for a file that states no format, as in files of Kafka and of the first
   * Barnabas releases.
   */
  static final int UNSTATED = 0;

  /** The data format of a directory without a journal, which all releases can read. */
  static final int PLAIN = 1;

  /**
   * The format of a directory with a journal, which may have records that the partitions' own files
   * lack. Also the newest format that this release reads.
   */
  static final int JOURNALLED = 2;

  static final String FORMAT_NAME = "barnabas.format";

  private static final int MAX_BYTES = 64 * 1024;

  /**
   * Reads a data directory's meta.properties; empty if the file does not exist.
   *
   * @throws IOException if the file is corrupt or of another version; the message is for the
   *     operator
   */
  static Optional<MetaProperties> read(Disk disk, Path directory) throws IOException {
    Path path = directory.resolve(NAME);
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    Properties properties = load(disk, path);
    int format = format(directory, path, properties);
    if (!version(format).equals(get(path, properties, "version"))) {
      throw damaged(path, "its version is not " + version(format), null);
    }
    try {
      Optional<Uuid> directoryId =
          Optional.ofNullable(properties.getProperty("directory.id")).map(Uuid::fromString);
      int nodeId = Integer.parseInt(get(path, properties, "node.id"));
      Optional<String> clusterId = Optional.ofNullable(properties.getProperty("cluster.id"));
      if (format != UNSTATED) {
        get(path, properties, "directory.id");
      }
      if (directoryId.isEmpty() || clusterId.filter(String::isEmpty).isPresent()) {
        get(path, properties, "cluster.id");
      }
      return Optional.of(new MetaProperties(clusterId, nodeId, directoryId, format));
    } catch (IllegalArgumentException e) {
      throw damaged(path, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Returns the data format that the properties state, or {@link #UNSTATED}, and throws if it is
   * too new. Must be checked before the other properties, because a newer format may change their
   * meaning.
   */
  private static int format(Path directory, Path path, Properties properties) throws IOException {
    String format = properties.getProperty(FORMAT_NAME);
    if (format == null) {
      return UNSTATED;
    }
    if (!format.matches("[1-9][0-9]{0,8}")) {
      throw damaged(path, "its %s is not a number".formatted(FORMAT_NAME), null);
    }
    int number = Integer.parseInt(format);
    if (number > JOURNALLED) {
      // A newer release raises the version too, so a format that has risen alone is corrupt.
      if (List.of(version(PLAIN), version(JOURNALLED)).contains(get(path, properties, "version"))) {
        throw damaged(path, "its %s does not match its version".formatted(FORMAT_NAME), null);
      }
      throw new UnusableDirectoryException(
          ("%s was written by a newer release of Barnabas, in data format %s; this one reads"
                  + " formats up to %s; start the newer release")
              .formatted(directory, number, JOURNALLED));
    }
    return number;
  }

  private static String version(int format) {
    return Integer.toString(Math.max(PLAIN, format));
  }

  MetaProperties withFormat(int other) {
    return new MetaProperties(clusterId, nodeId, directoryId, other);
  }

  /** Returns whether meta.properties begins with a date comment, which only Kafka writes. */
  static boolean hasDate(Disk disk, Path directory) throws IOException {
    try (DiskFile file = disk.openForRead(directory.resolve(NAME))) {
      ByteBuffer first = ByteBuffer.allocate(1);
      file.read(first, 0);
      return first.get(0) == '#';
    }
  }

  static Properties load(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.openForRead(path)) {
      if (file.size() > MAX_BYTES) {
        throw damaged(path, "it is too long", null);
      }
      ByteBuffer content = ByteBuffer.allocate((int) file.size());
      file.read(content, 0);
      Properties properties = new Properties();
      properties.load(new ByteArrayInputStream(content.array(), 0, content.position()));
      return properties;
    } catch (IllegalArgumentException e) {
      throw damaged(path, String.valueOf(e.getMessage()), e);
    }
  }

  private static String get(Path path, Properties properties, String name) throws IOException {
    String value = properties.getProperty(name, "");
    if (value.isEmpty()) {
      throw damaged(path, "it has no " + name, null);
    }
    return value;
  }

  /**
   * Atomically replaces the directory's meta.properties with these values. The change is durable
   * when this method returns.
   */
  void write(Disk disk, Path directory) throws IOException {
    replace(disk, directory, content());
  }

  static void replace(Disk disk, Path directory, String content) throws IOException {
    Path temporary = directory.resolve(NAME + ".tmp");
    disk.delete(temporary);
    try (DiskFile file = disk.openForAppend(temporary)) {
      file.append(ByteBuffer.wrap(content.getBytes(StandardCharsets.ISO_8859_1)));
      file.fsync();
    }
    disk.rename(temporary, directory.resolve(NAME));
    disk.fsyncDirectory(directory);
  }

  /** Returns the text of the file: sorted lines, without the date comment that the JDK adds. */
  private String content() throws IOException {
    Properties properties = new Properties();
    properties.setProperty("version", version(format));
    if (format != UNSTATED) {
      properties.setProperty(FORMAT_NAME, Integer.toString(format));
    }
    clusterId.ifPresent(id -> properties.setProperty("cluster.id", id));
    properties.setProperty("node.id", Integer.toString(nodeId));
    directoryId.ifPresent(id -> properties.setProperty("directory.id", id.toString()));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    properties.store(bytes, null);
    return bytes
        .toString(StandardCharsets.ISO_8859_1)
        .lines()
        .filter(line -> !line.startsWith("#"))
        .sorted()
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  static IOException damaged(Path path, String how, @Nullable Exception cause) {
    String sentence = "%s cannot be used: %s; restore it from a backup".formatted(path, how);
    return cause == null
        ? new UnusableDirectoryException(sentence)
        : new UnusableDirectoryException(sentence, cause);
  }
}
