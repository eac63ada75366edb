package io.barnabas.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code barnabas log export} on a set-aside folder, whose segments have no indexes. */
class LogExportTest {
  @TempDir private Path directory;
  private Path folder = Path.of("");

  @BeforeEach
  void makeFolder() throws IOException {
    folder = Files.createDirectory(directory.resolve("a-1.b-7.FXbMCkGqXK32Rw45QQb-12-damaged"));
  }

  private static MemoryRecords plain(long offset) {
    return MemoryRecords.withRecords(offset, Compression.NONE, 0, new SimpleRecord(1, new byte[9]));
  }

  private static MemoryRecords ofProducer(long offset, long producerId) {
    return MemoryRecords.withTransactionalRecords(
        offset, Compression.NONE, producerId, (short) 0, 0, 0, new SimpleRecord(1, new byte[9]));
  }

  private static MemoryRecords marker(long offset, long producerId, ControlRecordType type) {
    return MemoryRecords.withEndTransactionMarker(
        offset, 1, 0, producerId, (short) 0, new EndTransactionMarker(type, 0));
  }

  private static MemoryRecords corrupt(MemoryRecords batch) {
    ByteBuffer bytes = batch.buffer();
    int last = bytes.limit() - 1;
    bytes.put(last, (byte) (bytes.get(last) ^ 1));
    return batch;
  }

  private void segment(long baseOffset, MemoryRecords... batches) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (MemoryRecords batch : batches) {
      bytes.write(batch.buffer().array(), 0, batch.sizeInBytes());
    }
    Files.write(
        folder.resolve(String.format(Locale.ROOT, "%020d.log", baseOffset)), bytes.toByteArray());
  }

  private Terminal.Result export(String options) {
    return new Terminal(folder.toString()).run("log export" + options);
  }

  private static List<Integer> offsets(Terminal.Result result) {
    return result
        .output()
        .lines()
        .map(line -> Integer.valueOf(line.replaceFirst(".*\"offset\":(\\d+).*", "$1")))
        .toList();
  }

  @Test
  void markersAndAbortedTransactionsAreLeftOut() throws IOException {
    segment(10, ofProducer(10, 1), ofProducer(11, 2), plain(12), ofProducer(13, 1));
    segment(
        14,
        marker(14, 1, ControlRecordType.ABORT),
        marker(15, 2, ControlRecordType.COMMIT),
        ofProducer(16, 1),
        marker(17, 1, ControlRecordType.COMMIT),
        ofProducer(18, 2));

    Terminal.Result result = export("");

    assertThat(result.exitCode()).isZero();
    assertThat(offsets(result)).containsExactly(11, 12, 16, 18);
    assertThat(result.output()).startsWith("{\"topic\":\"a-1.b\",\"partition\":7,");
    assertThat(result.errors())
        .contains("Left out 2 records of aborted", "1 record of transactions whose outcome");
    assertThat(offsets(export(" --aborted"))).containsExactly(10, 11, 12, 13, 16, 18);
  }

  @Test
  void anUnreadableMarkerDoesNotMakeItsTransactionAnAbortedOne() throws IOException {
    segment(
        0,
        ofProducer(0, 1),
        corrupt(marker(1, 1, ControlRecordType.COMMIT)),
        ofProducer(2, 1),
        marker(3, 1, ControlRecordType.ABORT),
        plain(4));

    Terminal.Result result = export("");

    assertThat(result.exitCode()).isOne();
    assertThat(offsets(result)).containsExactly(0, 4);
    assertThat(result.errors()).contains("Skipped in " + folder, "offsets 1 to 1", "outcome");
  }

  @Test
  void aRenamedFolderNamesNoPartition() throws IOException {
    segment(0, plain(0));
    folder = Files.move(folder, directory.resolve("saved"));

    assertThat(export("").output()).startsWith("{\"offset\":0,");
  }

  @Test
  void anExportThatCannotBeWrittenFails() throws IOException {
    segment(0, plain(0));
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    PrintStream usual = System.out;
    System.setOut(new PrintStream(closed, true, UTF_8));
    try {
      assertThat(Commands.run(new String[] {"log", "export", folder.toString()})).isOne();
    } finally {
      System.setOut(usual);
    }
  }
}
