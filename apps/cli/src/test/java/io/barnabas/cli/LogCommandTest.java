package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.log.LogDirectory;
import io.barnabas.log.PartitionLog;
import io.barnabas.log.batch.Origin;
import io.barnabas.log.inspect.FileKind;
import io.barnabas.log.journal.JournalContent;
import io.barnabas.log.partition.AppendContext;
import io.barnabas.log.settings.JournalOptions;
import io.barnabas.log.settings.LogConfig;
import io.barnabas.log.settings.LogDirectoryOptions;
import io.barnabas.world.World;
import io.barnabas.world.real.RealWorld;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code barnabas log} on files that the log has written. */
class LogCommandTest {
  private static final TopicIdPartition ID = new TopicIdPartition(new Uuid(1, 2), 0, "notes");
  private static final String FIRST = "00000000000000000000";

  private final PrintStream usualOut = System.out;
  private final PrintStream usualErr = System.err;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  @TempDir Path directory = Path.of("target");

  @BeforeEach
  void listenAndWrite() throws IOException {
    try (LogDirectory logs =
        LogDirectory.open(RealWorld.create(), directory, LogDirectoryOptions.defaults())) {
      PartitionLog log = logs.openOrCreate(ID, LogConfig.of(Map.of("segment.bytes", "180")));
      AppendContext context = new AppendContext(3, Origin.CLIENT);
      log.append(
          MemoryRecords.withRecords(
                  Compression.NONE,
                  new SimpleRecord(
                      1_000,
                      "k".getBytes(UTF_8),
                      "one\ntwo".getBytes(UTF_8),
                      new Header[] {new RecordHeader("h", new byte[] {(byte) 0xff})}))
              .buffer(),
          context);
      log.append(
          MemoryRecords.withIdempotentRecords(
                  Compression.gzip().build(),
                  9,
                  (short) 0,
                  0,
                  new SimpleRecord(2_000, null, new byte[] {0, 1}),
                  new SimpleRecord(3_000, (byte[]) null, null))
              .buffer(),
          context);
      // Into a segment of its own, so that there are indexes and a snapshot of the first.
      log.append(
          MemoryRecords.withRecords(
                  Compression.NONE, new SimpleRecord(4_000, "last".getBytes(UTF_8)))
              .buffer(),
          context);
    }
    System.setOut(new PrintStream(out, true, UTF_8));
    System.setErr(new PrintStream(err, true, UTF_8));
  }

  @AfterEach
  void restore() {
    System.setOut(usualOut);
    System.setErr(usualErr);
  }

  private Path file(String name) {
    return directory.resolve("notes-0").resolve(name);
  }

  private List<String> run(int exitCode, Object... arguments) {
    out.reset();
    err.reset();
    String[] texts = new String[arguments.length + 1];
    texts[0] = "log";
    for (int i = 0; i < arguments.length; i++) {
      texts[i + 1] = arguments[i].toString();
    }
    assertThat(Commands.run(texts)).as(err.toString(UTF_8)).isEqualTo(exitCode);
    return out.toString(UTF_8).lines().toList();
  }

  private String refused(int exitCode, Object... arguments) {
    assertThat(run(exitCode, arguments)).isEmpty();
    return err.toString(UTF_8).strip();
  }

  /** Leaves the two files of a journal with three rounds, as a kill does. */
  private List<Path> leaveAJournal() throws IOException {
    World world = RealWorld.create();
    JournalOptions small = new JournalOptions(64 << 10, 2, 4096, 0);
    Map<Path, byte[]> left = new TreeMap<>();
    try (LogDirectory logs =
        LogDirectory.open(world, directory, LogDirectoryOptions.defaults().withJournal(small))) {
      PartitionLog log = logs.openOrCreate(ID, LogConfig.of(Map.of()));
      // The first records skip the journal, while its files are made.
      while (journalFiles().size() < 2
          || JournalContent.read(world.disk(), journalFiles().getFirst()).size() < 3) {
        log.append(
            MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])).buffer(),
            AppendContext.unflushed(3, Origin.CLIENT));
        PartitionLog.flushForAcknowledgement(List.of(log));
      }
      Path checkpoint = directory.resolve("write-ahead-checkpoint");
      for (Path file : List.of(journalFiles().getFirst(), journalFiles().getLast(), checkpoint)) {
        left.put(file, Files.readAllBytes(file));
      }
    }
    Files.delete(directory.resolve(".kafka_cleanshutdown"));
    for (Map.Entry<Path, byte[]> file : left.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }
    return journalFiles();
  }

  private List<Path> journalFiles() throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> FileKind.of(file).equals(Optional.of(FileKind.JOURNAL)))
          .sorted()
          .toList();
    }
  }

  @Test
  void verifyChecksTheJournal() throws IOException {
    List<Path> journal = leaveAJournal();
    assertThat(run(0, "verify", directory).getLast()).endsWith("nothing is corrupt.");
    byte[] bytes = Files.readAllBytes(journal.getFirst());
    bytes[4096 + 70] ^= 1;
    Files.write(journal.getFirst(), bytes);
    for (Path named : List.of(directory, journal.getLast())) {
      List<String> lines = run(1, "verify", named);
      assertThat(lines.getFirst()).isEqualTo(directory + "/journal.*: round 2 is missing");
      assertThat(lines.getLast()).endsWith("1 place corrupt.");
    }
    for (Path file : journal) {
      Files.delete(file);
    }
    assertThat(run(1, "verify", "--json", directory).getFirst())
        .contains("has a corrupt journal: 2 of its 2 files are missing or truncated");
  }

  @Test
  void batchesAndRecordsAreShown() {
    List<String> lines = run(0, "dump", "--records", file(FIRST + ".log"));
    assertThat(lines).hasSize(5);
    assertThat(lines.get(0))
        .matches(
            "offsets 0 to 0 at byte 0: 1 record, \\d+ bytes, leader epoch 3,"
                + " 1970-01-01T00:00:01Z to 1970-01-01T00:00:01Z, none");
    assertThat(lines.get(1))
        .isEqualTo("  0 1970-01-01T00:00:01Z key \"k\" value \"one\\ntwo\" headers h=0xff");
    assertThat(lines.get(2)).endsWith(", gzip, producer 9 epoch 0 sequence 0 to 1");
    assertThat(lines.get(3)).isEqualTo("  1 1970-01-01T00:00:02Z key null value 0x0001");
    assertThat(lines.get(4)).isEqualTo("  2 1970-01-01T00:00:03Z key null value null");
  }

  /** Written as Kafka's OffsetCommitKey and OffsetCommitValue are. */
  @Test
  void committedOffsetsAreShownInWords() throws IOException {
    ByteBuffer key = ByteBuffer.allocate(100).putShort((short) 1);
    string(key, "readers");
    string(key, "notes").putInt(4).flip();
    ByteBuffer value = ByteBuffer.allocate(100).putShort((short) 3).putLong(17).putInt(2);
    string(value, "").putLong(5_000).flip();
    TopicIdPartition offsets = new TopicIdPartition(new Uuid(3, 4), 7, "__consumer_offsets");
    try (LogDirectory logs =
        LogDirectory.open(RealWorld.create(), directory, LogDirectoryOptions.defaults())) {
      SimpleRecord commit = new SimpleRecord(5_000, key, value, new Header[0]);
      SimpleRecord gone = new SimpleRecord(6_000, key.duplicate(), null, new Header[0]);
      logs.openOrCreate(offsets, LogConfig.of(Map.of()))
          .append(
              MemoryRecords.withRecords(Compression.NONE, commit, gone).buffer(),
              new AppendContext(0, Origin.COORDINATOR));
    }
    Path file = directory.resolve("__consumer_offsets-7").resolve(FIRST + ".log");
    String about = "offset commit of group \"readers\", topic \"notes\", partition 4: ";
    List<String> lines = run(0, "dump", "--records", file);
    assertThat(lines.get(1))
        .endsWith(
            about + "offset 17, leader epoch 2, metadata \"\", committed 1970-01-01T00:00:05Z");
    assertThat(lines.get(2)).endsWith(about + "is gone");
    assertThat(run(0, "dump", "--records", "--json", file).get(1))
        .endsWith(
            "\"decoded\":{\"kind\":\"OffsetCommit\",\"key\":{\"group\":\"readers\","
                + "\"topic\":\"notes\",\"partition\":4},\"value\":{\"offset\":17,"
                + "\"leaderEpoch\":2,\"metadata\":\"\",\"committed\":5000}}}");
  }

  private static ByteBuffer string(ByteBuffer buffer, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return buffer.putShort((short) bytes.length).put(bytes);
  }

  @Test
  void programsGetAnObjectForEachEntry() {
    assertThat(run(0, "dump", "--records", "--json", file(FIRST + ".log")))
        .hasSize(5)
        .anyMatch(line ->
            line.contains("\"type\":\"batch\"")
                && line.contains("\"baseOffset\":1,\"lastOffset\":2,\"records\":2")
                && line.contains("\"compression\":\"gzip\"")
                && line.contains("\"producerId\":9"))
        .anyMatch(line ->
            line.endsWith(
                "\"offset\":0,\"timestamp\":1000,\"key\":\"k\",\"value\":\"one\\ntwo\","
                    + "\"headers\":[{\"name\":\"h\",\"valueBase64\":\"/w==\"}]}"));
  }

  @Test
  void theOtherFilesOfAFolderAreShown() {
    assertThat(run(0, "dump", directory))
        .contains(
            "topic_id " + ID.topicId(),
            "epoch 3, startOffset 0",
            "topic notes, partition 0, offset 4",
            "timestamp 3000, offset 2",
            "producerId 9, producerEpoch 0, lastSequence 1, lastOffset 2, offsetDelta 1,"
                + " lastTimestamp 3000, coordinatorEpoch -1, transactionStart -1");
  }

  @Test
  void verifyReportsIntactFiles() {
    assertThat(run(0, "verify", directory))
        .singleElement()
        .asString()
        .matches("\\d+ files with 3 batches, 4 records, .* of batches: nothing is corrupt\\.");
  }

  @Test
  void damageIsNamedAndTheRestIsShown() throws IOException {
    Path log = file(FIRST + ".log");
    byte[] content = Files.readAllBytes(log);
    content[70] ^= 1;
    Files.write(log, content);
    assertThat(run(1, "verify", file(FIRST + ".timeindex")))
        .first()
        .asString()
        .startsWith(log + ": at byte 0 is a batch that does not match its checksum, ");
    List<String> dumped = run(1, "dump", log);
    assertThat(dumped).hasSize(2);
    assertThat(dumped.getFirst()).startsWith("CORRUPT: at byte 0 is a batch that");
    assertThat(dumped.getLast()).startsWith("offsets 1 to 2 at byte ");
    assertThat(run(1, "verify", "--json", log))
        .anyMatch(line -> line.contains("\"type\":\"damage\",\"position\":0,"))
        .last()
        .asString()
        .startsWith("{\"type\":\"totals\",");
    assertThat(run(1, "offsets", log)).last().asString().startsWith("1 place corrupt");
  }

  @Test
  void offsetsAndTimesAreFound() {
    assertThat(run(0, "offsets", directory))
        .hasSize(3)
        .element(1)
        .asString()
        .contains("3      0     2");
    assertThat(run(0, "offsets", "--offset", 2, directory))
        .singleElement()
        .asString()
        .contains(
            ": offset 2 of 1970-01-01T00:00:03Z is in the batch of the offsets 1 to 2 at byte");
    assertThat(run(0, "offsets", "--time", "1970-01-01T00:00:02Z", "--json", directory))
        .singleElement()
        .asString()
        .endsWith("\"baseOffset\":1,\"lastOffset\":2,\"offset\":1,\"timestamp\":2000}");
    assertThat(refused(1, "offsets", "--offset", 4, directory))
        .isEqualTo("No record in these files has that offset or a later one.");
  }

  @Test
  void anUnreadablePathGetsAOneSentenceError() throws IOException {
    Path missing = directory.resolve("gone.log");
    assertThat(refused(1, "dump", missing)).isEqualTo("There is no file %s.".formatted(missing));
    Path other = Files.writeString(directory.resolve("words.txt"), "no log");
    assertThat(refused(1, "verify", other)).startsWith(other + " is not a file of a log");
    Path empty = Files.createDirectory(directory.resolve("empty"));
    assertThat(refused(1, "offsets", empty))
        .isEqualTo("There are no files of a log in %s.".formatted(empty));
    assertThat(refused(2, "dump")).contains("See barnabas log dump --help.");
    assertThat(refused(2, "offsets", "--time", "soon", directory))
        .startsWith("'soon' is not a time");
  }
}
