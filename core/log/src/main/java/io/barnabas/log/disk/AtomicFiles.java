package io.barnabas.log.disk;

import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import io.barnabas.world.DiskFile.DiskFullException;
import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads and atomically replaces small files, including checkpoints in Kafka's text format. After a
 * crash, such a file has either its old or its new content.
 */
public final class AtomicFiles {
  /**
   * The first character of checkpoint entries that do not belong to a topic. Kafka parses these
   * entries but never looks them up.
   */
  public static final char NON_TOPIC_PREFIX = '#';

  /**
   * The prefix of a checkpoint's checksum entry. It has two characters that are illegal in topic
   * names, so one flipped bit cannot turn it into a topic's entry.
   */
  private static final String CHECKSUM = "#crc32c# 0 ";

  private AtomicFiles() {}

  /**
   * Atomically replaces a file. When this returns, the new content survives a power failure.
   *
   * @throws NotWrittenException if the disk is full or too many files are open. The file then has
   *     its old or its new content
   */
  public static void replace(Disk disk, Path target, ByteBuffer content) throws IOException {
    replace(disk, Map.of(target, content));
  }

  /**
   * Atomically and durably replaces each of several files in one directory, with a single fsync of
   * the directory.
   */
  public static void replace(Disk disk, Map<Path, ByteBuffer> contents) throws IOException {
    Path folder = null;
    for (Map.Entry<Path, ByteBuffer> entry : contents.entrySet()) {
      Path target = entry.getKey();
      Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
      disk.delete(temporary);
      try (DiskFile file = open(disk, temporary)) {
        append(disk, temporary, file, entry.getValue());
        file.fsync();
      }
      disk.rename(temporary, target);
      folder = target.getParent();
    }
    fsyncDirectory(disk, Objects.requireNonNull(folder, "a file in a directory"));
  }

  private static DiskFile open(Disk disk, Path temporary) throws IOException {
    try {
      return disk.openForAppend(temporary);
    } catch (TooManyFilesException e) {
      throw new NotWrittenException(temporary, e);
    }
  }

  private static void fsyncDirectory(Disk disk, Path folder) throws IOException {
    try {
      disk.fsyncDirectory(folder);
    } catch (TooManyFilesException e) {
      throw new NotWrittenException(folder, e);
    }
  }

  private static void append(Disk disk, Path temporary, DiskFile file, ByteBuffer content)
      throws IOException {
    try {
      // The caller may retry with the same buffer, so its position must stay.
      file.append(content.slice());
    } catch (DiskFullException e) {
      disk.delete(temporary);
      throw new NotWrittenException(temporary, e);
    }
  }

  public static void replace(Disk disk, Path target, String content) throws IOException {
    replace(disk, target, ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
  }

  public static List<String> readLines(Disk disk, Path path) throws IOException {
    return readText(disk, path).lines().toList();
  }

  public static String readText(Disk disk, Path path) throws IOException {
    return StandardCharsets.UTF_8.decode(Disk.read(disk, path)).toString();
  }

  public static void writeOffsets(Disk disk, Path path, Map<TopicPartition, Long> offsets)
      throws IOException {
    replace(disk, path, encodeOffsets(offsets));
  }

  /**
   * Encodes offsets in Kafka's checkpoint format: the version 0, the number of entries, and lines
   * of "topic partition offset". The last entry holds the checksum of the preceding text, under a
   * name that no topic can have, so Kafka ignores it.
   */
  public static ByteBuffer encodeOffsets(Map<TopicPartition, Long> offsets) {
    StringBuilder text = new StringBuilder("0\n").append(offsets.size() + 1).append('\n');
    byEntryPrefix(offsets).forEach((n, o) -> text.append(n).append(o).append('\n'));
    long checksum = crc(text.toString());
    text.append(CHECKSUM).append(checksum).append('\n');
    return ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static long crc(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return crc.getValue();
  }

  /**
   * Verifies the checksum entry of a checkpoint's text. A checkpoint without that entry is
   * accepted, because Kafka or an operator wrote it.
   */
  private static void verifyChecksum(Path path, String text) throws MalformedFileException {
    int at = text.lastIndexOf(CHECKSUM);
    if (at >= 0 && !text.substring(at).equals(CHECKSUM + crc(text.substring(0, at)) + "\n")) {
      throw new MalformedFileException(path + " does not match its checksum");
    }
  }

  private static Map<String, Long> byEntryPrefix(Map<TopicPartition, Long> offsets) {
    Map<String, Long> named = new TreeMap<>();
    offsets.forEach((p, o) -> named.put(p.topic() + " " + p.partition() + " ", o));
    return named;
  }

  /**
   * Reads the offset of each partition from a checkpoint file. Returns an empty map if the file is
   * missing.
   *
   * @throws MalformedFileException if the file is not a valid offset checkpoint
   */
  public static Map<TopicPartition, Long> readOffsets(Disk disk, Path path) throws IOException {
    Map<TopicPartition, Long> offsets =
        disk.exists(path) ? readAllOffsets(disk, path) : new HashMap<>();
    offsets.keySet().removeIf(key -> !isTopicEntry(key));
    return offsets;
  }

  /**
   * Returns whether an offset checkpoint has no checksum entry, which means that Kafka or an
   * operator wrote it.
   */
  public static boolean lacksChecksum(Disk disk, Path path) throws IOException {
    return readText(disk, path).indexOf(NON_TOPIC_PREFIX) < 0;
  }

  public static boolean isTopicEntry(TopicPartition entry) {
    return entry.topic().indexOf(NON_TOPIC_PREFIX) < 0;
  }

  /**
   * Reads all entries of an existing offset checkpoint except its checksum. Unlike {@link
   * #readOffsets}, it includes the entries that do not belong to a topic name.
   */
  public static Map<TopicPartition, Long> readAllOffsets(Disk disk, Path path) throws IOException {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    try {
      String text = readText(disk, path);
      verifyChecksum(path, text);
      for (String[] entry : parseEntries(path, text, 3)) {
        if (entry[0].lastIndexOf(NON_TOPIC_PREFIX) > 0) {
          continue;
        }
        long offset = Long.parseLong(entry[2]);
        if (offset < 0) {
          throw new MalformedFileException(path + " has a negative offset");
        }
        offsets.put(new TopicPartition(entry[0], Integer.parseInt(entry[1])), offset);
      }
    } catch (NumberFormatException e) {
      throw new MalformedFileException(path + " has an entry that is no number");
    }
    return offsets;
  }

  /**
   * Reads the entries of a checkpoint file of version 0, each split into its space-separated
   * fields.
   *
   * @throws MalformedFileException if the file does not have that format
   */
  public static List<String[]> readEntries(Disk disk, Path path, int fields) throws IOException {
    return parseEntries(path, readText(disk, path), fields);
  }

  private static List<String[]> parseEntries(Path path, String text, int fields)
      throws MalformedFileException {
    List<String> lines = text.lines().toList();
    if (lines.size() < 2 || !lines.get(0).equals("0")) {
      throw new MalformedFileException(path + " is not a checkpoint of version 0");
    }
    if (!lines.get(1).equals(Integer.toString(lines.size() - 2))) {
      throw new MalformedFileException(path + " has a wrong entry count");
    }
    List<String[]> entries = new ArrayList<>(lines.size());
    for (String line : lines.subList(2, lines.size())) {
      String[] entry = line.split(" ", -1);
      if (entry.length != fields) {
        throw new MalformedFileException(path + " has a malformed line");
      }
      entries.add(entry);
    }
    return entries;
  }
}
