package io.barnabas.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinesTest {
  private static List<String> lines(String text) throws IOException {
    LineReader reader =
        new LineReader(new ByteArrayInputStream(text.getBytes(ISO_8859_1)), 1 << 20);
    List<String> lines = new ArrayList<>();
    for (byte[] line = reader.next(); line != null; line = reader.next()) {
      lines.add(new String(line, ISO_8859_1));
      assertThat(reader.lineNumber()).isEqualTo(lines.size());
    }
    return lines;
  }

  @Test
  void linesAreBytesWithoutTheirEnds() throws IOException {
    assertThat(lines("")).isEmpty();
    assertThat(lines("\n")).containsExactly("");
    assertThat(lines("a\r\n\n\u00ff\u0000b")).containsExactly("a\r", "", "\u00ff\u0000b");
  }

  private static byte[] asUtf8(byte[] text) throws IOException {
    return new Utf8Input(new ByteArrayInputStream(text)).readAllBytes();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aLongTextWithAByteOrderMarkBecomesUtf8(Charset charset) throws IOException {
    // After the first letter, a chunk of an even length ends inside a surrogate pair.
    String text = "a" + "\ud83d\ude00".repeat(10_000);
    assertThat(asUtf8(("\uFEFF" + text).getBytes(charset))).asString(UTF_8).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "\u00ff", "\u00ef\u00bb", "\u00ef\u00bbx\u00ff\u00fe"})
  void bytesWithoutAWholeMarkStayAsTheyAre(String bytes) throws IOException {
    assertThat(asUtf8(bytes.getBytes(ISO_8859_1))).asString(ISO_8859_1).isEqualTo(bytes);
  }

  @Test
  void aTruncatedTextInUtf16IsRefused() {
    assertThatThrownBy(() -> asUtf8(new byte[] {-1, -2, 'a', 0, 'b'}))
        .hasMessageContaining("not valid UTF-16");
  }

  /** Lines around the size of the buffer and far beyond it. */
  @ParameterizedTest
  @ValueSource(ints = {(1 << 18) - 1, 1 << 18, (1 << 18) + 1, 1 << 20})
  void longLinesAreWhole(int length) throws IOException {
    String line = "x".repeat(length);
    assertThat(lines("short\n" + line + "\n" + line)).containsExactly("short", line, line);
  }

  @Test
  void aLineWithoutEndIsRefusedBeforeItFillsTheMemory() {
    assertThatThrownBy(() -> lines("ok\n" + "x".repeat(3 << 20)))
        .isInstanceOf(AdminException.class)
        .hasMessage("Line 2 is longer than 1048576 bytes.");
  }

  @Test
  void theFirstSeparatorEndsTheKey() {
    KeyedLine line = KeyedLine.split(bytes("k::v::w"), bytes("::"), 1);
    assertThat(line.key()).isEqualTo(bytes("k"));
    assertThat(line.value()).isEqualTo(bytes("v::w"));
    assertThat(KeyedLine.split(bytes("k::v"), null, 1).key()).isNull();
    assertThatThrownBy(() -> KeyedLine.split(bytes("k:v"), bytes("::"), 7))
        .isInstanceOf(AdminException.class)
        .hasMessageContaining("Line 7");
  }

  @Test
  void linesThatWereWrittenAreNamedAsRanges() {
    Acknowledgements done = new Acknowledgements("written");
    assertThat(done.describeWrittenLines()).isEqualTo("No line was written.");
    done.recordAcknowledged(1, 0, 0);
    assertThat(done.describeWrittenLines()).isEqualTo("Of the input, line 1 was written.");
    for (long line : new long[] {5, 3, 2, 9, 8, 11}) {
      done.recordAcknowledged(line, 0, line);
    }
    done.recordFailure(4, 0, new RecordTooLargeException("too large"));
    assertThat(done.describeWrittenLines())
        .isEqualTo("Of the input, lines 1 to 3, 5, 8 to 9, 11 were written.");
    done.recordFailure(6, 1, new TimeoutException("no answer"));
    done.recordFailure(7, 1, new KafkaException("closed"));
    assertThat(done.describeWrittenLines())
        .isEqualTo(
            "Of the input, lines 1 to 3, 5, 8 to 9, 11 were written; lines 6 to 7 may have been.");
    assertThat(done.failure().orElseThrow().sentence())
        .isEqualTo("Line 4 was not written: too large (MESSAGE_TOO_LARGE).");
  }

  @Test
  void aLineThatMayHaveBeenWrittenIsNotCalledUnwritten() {
    Acknowledgements done = new Acknowledgements("written");
    done.recordFailure(1, 0, new TimeoutException("no answer"));
    assertThat(done.describeWrittenLines())
        .isEqualTo("No line was acknowledged; line 1 may have been written.");
  }

  @Test
  void manyRangesAreCutShort() {
    LineRanges odd = new LineRanges();
    for (int line = 1; line < 100; line += 2) {
      odd.add(line);
    }
    assertThat(odd).hasToString("lines 1, 3, 5, 7, 9, 11, 13, 15, 17, 19, and some more up to 99");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }
}
