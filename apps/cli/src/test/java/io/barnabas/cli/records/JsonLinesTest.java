package io.barnabas.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import java.io.ByteArrayInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonLinesTest {
  private final JsonLines format = new JsonLines("t");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hello | is malformed
          {"value":"a" | is malformed
          {"value":"a","value":"b"} | each field once
          {"value":"a"} {} | more than one JSON value
          ["a"] | must be a JSON object
          {"key":"a"} | has no value
          {"vlaue":"a"} | unknown field "vlaue"
          {"value":{"a":1}} | value must be a string or null
          {"value":null,"valueBase64":"AA=="} | both value and valueBase64
          {"valueBase64":"!"} | not in base 64
          {"value":"\\ud800"} | not UTF-8
          {"value":"\u00fc"} | not UTF-8
          {"value":"a","partition":-1} | partition must be a whole number
          {"value":"a","partition":4294967296} | partition must be a whole number
          {"value":"a","timestamp":1.5} | timestamp must be a whole number
          {"value":"a","headers":{"a":"b"}} | headers must be an array
          {"value":"a","headers":[{"value":"b"}]} | a header has no name
          """)
  void aBadLineIsNamedByItsNumber(String line, String reason) {
    assertThatThrownBy(() -> format.parseLine(line.getBytes(ISO_8859_1), 7))
        .isInstanceOf(AdminException.class)
        .hasMessageStartingWith("Line 7 ")
        .hasMessageContaining(reason);
  }

  @Test
  void aByteOrderMarkCarriageReturnsAndEmptyLinesAreNoData() {
    byte[] line = "\uFEFF{\"value\":\"a\"}\r".getBytes(UTF_8);
    assertThat(format.parseLine(line, 1).orElseThrow().value()).asString(UTF_8).isEqualTo("a");
    assertThat(format.parseLine(" \r".getBytes(UTF_8), 2)).isEmpty();
  }

  @Test
  void aLineIsBoundedEvenIfItsEndIsInTheSameRead() throws Exception {
    LineReader lines = new LineReader(new ByteArrayInputStream("abc\nabcd\n".getBytes(UTF_8)), 3);
    assertThat(lines.next()).hasSize(3);
    assertThatThrownBy(lines::next).hasMessage("Line 2 is longer than 3 bytes.");
  }
}
