package io.barnabas.log.inspect;

import io.barnabas.log.disk.AtomicFiles;
import io.barnabas.world.Disk;
import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.TopicPartition;

/**
 * Parses a log's small files: producer snapshots, checkpoints and properties. Invalid content
 * causes a {@link CorruptFileException}.
 */
public final class SmallFiles {
  /**
   * The maximum size of a small file, which is enough for more than a million entries. A larger
   * file counts as corrupt.
   */
  private static final int MAX_BYTES = 64 << 20;

  private static final String CHECKSUM = "#crc32c#";
  private static final int PRODUCERS_VERSION = 1;
  private static final int PRODUCERS_CHECKED_FROM = 6;
  private static final int PRODUCERS_HEADER_BYTES = 10;
  private static final int PRODUCER_BYTES = 46;
  private static final int EARLIER_BYTES = 32;

  private SmallFiles() {}

  /**
   * One producer's entry in a producer snapshot.
   *
   * @param lastSequence the last sequence number of its last batch, or -1 if unknown
   * @param lastOffset the last offset of its last batch, or -1 if unknown
   * @param offsetDelta that batch's last offset minus its first offset
   * @param coordinatorEpoch the epoch of the coordinator that ended its last transaction, or -1
   * @param transactionStart the first offset of its open transaction, or -1 if there is none
   */
  public record Producer(
      long producerId,
      int epoch,
      int lastSequence,
      long lastOffset,
      int offsetDelta,
      long lastTimestampMs,
      int coordinatorEpoch,
      long transactionStart) {}

  public record EpochStart(int epoch, long startOffset) {}

  public record PartitionOffset(TopicPartition partition, long offset) {}

  public static List<Producer> readProducerSnapshot(Disk disk, Path path) throws IOException {
    ByteBuffer file = read(disk, path);
    if (file.remaining() < PRODUCERS_HEADER_BYTES) {
      throw corruptionException(path, 0, "is too short for a producer snapshot");
    }
    int version = file.getShort();
    if (version != PRODUCERS_VERSION) {
      throw corruptionException(
          path, 0, "is a producer snapshot of the unknown version " + version);
    }
    CRC32C crc = new CRC32C();
    crc.update(file.slice(PRODUCERS_CHECKED_FROM, file.limit() - PRODUCERS_CHECKED_FROM));
    if (file.getInt() != (int) crc.getValue()) {
      throw corruptionException(path, 0, "is a producer snapshot that does not match its checksum");
    }
    int count = file.getInt();
    if (count < 0 || count > file.remaining() / PRODUCER_BYTES) {
      throw corruptionException(
          path, PRODUCERS_CHECKED_FROM, "says that it has " + count + " producers");
    }
    List<Producer> producers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      producers.add(
          new Producer(
              file.getLong(),
              file.getShort(),
              file.getInt(),
              file.getLong(),
              file.getInt(),
              file.getLong(),
              file.getInt(),
              file.getLong()));
    }
    checkEarlierBatches(path, file);
    return producers;
  }

  /**
   * Checks the length of the trailer that Barnabas writes after Kafka's entries in a producer
   * snapshot. It lists the batches before each producer's last batch.
   */
  private static void checkEarlierBatches(Path path, ByteBuffer file) throws IOException {
    int position = file.position();
    if ((file.remaining() - Integer.BYTES) % EARLIER_BYTES == Integer.BYTES) {
      // The snapshot of a mirrored log ends with its era.
      file.limit(file.limit() - Integer.BYTES);
    }
    if (file.hasRemaining()
        && (file.remaining() < Integer.BYTES
            || file.getInt() * (long) EARLIER_BYTES != file.remaining())) {
      throw corruptionException(path, position, "has more behind its producers than it says");
    }
  }

  /**
   * Reads the entries of a {@code leader-epoch-checkpoint} in order. Barnabas writes each entry
   * twice, and the two copies must match.
   */
  public static List<EpochStart> readLeaderEpochs(Disk disk, Path path) throws IOException {
    List<EpochStart> epochs = new ArrayList<>();
    List<Line> lines = readEntries(disk, path, 2);
    boolean twice = lines.size() > 1 && lines.get(0).text.equals(lines.get(1).text);
    for (int i = 0; i < lines.size(); i++) {
      Line line = lines.get(i);
      if (twice && i % 2 == 1) {
        if (!line.text.equals(lines.get(i - 1).text)) {
          throw corruptionException(path, line.position, "has an epoch that is not there twice");
        }
        continue;
      }
      EpochStart start = new EpochStart((int) line.number(0, Integer.MAX_VALUE), line.offset(1));
      if (!epochs.isEmpty()
          && (epochs.getLast().epoch() >= start.epoch()
              || epochs.getLast().startOffset() > start.startOffset())) {
        throw corruptionException(path, line.position, "has epochs that are not in order");
      }
      epochs.add(start);
    }
    return epochs;
  }

  /**
   * Reads the entries of an offset checkpoint in order. If the file has the checksum entry that
   * Barnabas adds, it is verified and omitted from the result.
   */
  public static List<PartitionOffset> readOffsetCheckpoint(Disk disk, Path path)
      throws IOException {
    List<PartitionOffset> offsets = new ArrayList<>();
    for (Line line : readEntries(disk, path, 3)) {
      if (line.fields.getFirst().equals(CHECKSUM)) {
        if (line.offset(2) != checksum(disk, path, line.position)) {
          throw corruptionException(path, 0, "does not match its checksum");
        }
        continue;
      }
      TopicPartition partition =
          new TopicPartition(line.fields.getFirst(), (int) line.number(1, Integer.MAX_VALUE));
      long offset = line.offset(2);
      if (AtomicFiles.isTopicEntry(partition)) {
        offsets.add(new PartitionOffset(partition, offset));
      }
    }
    return offsets;
  }

  private static long checksum(Disk disk, Path path, long bytes) throws IOException {
    CRC32C crc = new CRC32C();
    crc.update(read(disk, path).limit((int) bytes));
    return crc.getValue();
  }

  /** Reads the names and values of a properties file in order, without its comments. */
  public static SequencedMap<String, String> readProperties(Disk disk, Path path)
      throws IOException {
    SequencedMap<String, String> properties = new LinkedHashMap<>();
    for (Line line : readLines(disk, path)) {
      if (line.text.isBlank() || line.text.startsWith("#")) {
        continue;
      }
      String[] parts = line.text.split("[:=]", 2);
      if (parts.length != 2 || properties.containsKey(parts[0].strip())) {
        throw corruptionException(
            path, line.position, "has no line with a name of its own and a value");
      }
      properties.put(parts[0].strip(), parts[1].strip());
    }
    return properties;
  }

  private record Line(Path path, long position, String text, List<String> fields) {
    long offset(int field) throws CorruptFileException {
      return number(field, Long.MAX_VALUE);
    }

    long number(int field, long most) throws CorruptFileException {
      String digits = fields.get(field);
      if (digits.matches("[0-9]{1,18}") && Long.parseLong(digits) <= most) {
        return Long.parseLong(digits);
      }
      throw corruptionException(
          path, position, "has '%s' where a number must be".formatted(digits));
    }
  }

  private static List<Line> readEntries(Disk disk, Path path, int fields) throws IOException {
    List<Line> lines = readLines(disk, path);
    if (lines.isEmpty()) {
      // Apache Kafka creates an empty file before it writes the first entry.
      return List.of();
    }
    if (lines.size() < 2 || !lines.getFirst().text.equals("0")) {
      throw corruptionException(path, 0, "is no checkpoint of version 0");
    }
    if (!lines.get(1).text.equals(Integer.toString(lines.size() - 2))) {
      throw corruptionException(
          path, lines.get(1).position, "says that it has another number of entries");
    }
    List<Line> entries = new ArrayList<>(lines.size());
    for (Line line : lines.subList(2, lines.size())) {
      List<String> parts = List.of(line.text.split(" ", -1));
      if (parts.size() != fields) {
        throw corruptionException(path, line.position, "has a line without " + fields + " fields");
      }
      entries.add(new Line(path, line.position, line.text, parts));
    }
    return List.copyOf(entries);
  }

  private static List<Line> readLines(Disk disk, Path path) throws IOException {
    ByteBuffer file = read(disk, path);
    List<Line> lines = new ArrayList<>();
    int start = 0;
    for (int at = 0; at <= file.limit(); at++) {
      if (at == file.limit() ? at > start : file.get(at) == '\n') {
        lines.add(
            new Line(path, start, text(path, start, file.slice(start, at - start)), List.of()));
        start = at + 1;
      }
    }
    return lines;
  }

  private static String text(Path path, int position, ByteBuffer bytes)
      throws CorruptFileException {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException e) {
      throw corruptionException(path, position, "is no text");
    }
  }

  private static ByteBuffer read(Disk disk, Path path) throws IOException {
    try (DiskFile file = disk.openForRead(path)) {
      if (file.size() > MAX_BYTES) {
        throw corruptionException(path, 0, "is larger than any such file");
      }
      ByteBuffer content = ByteBuffer.allocate((int) file.size());
      file.read(content, 0);
      return content.flip();
    }
  }

  private static CorruptFileException corruptionException(Path path, long position, String what) {
    return new CorruptFileException(Corruption.of(path, position, what));
  }
}
