package io.barnabas.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.AdminException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The JSON that kcat and rpk print. */
class ForeignDumpsTest {
  private static final String KCAT =
      "{\"topic\":\"a\",\"partition\":2,\"offset\":9,\"tstype\":\"create\","
          + "\"ts\":1500,\"broker\":1,";

  /** Each character of the text is one byte of the input. */
  private static List<ProducerRecord<byte[], byte[]>> read(String text) {
    JsonLines format = new JsonLines("t");
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    String[] lines = text.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      format.parseLine(lines[i].getBytes(ISO_8859_1), i + 1L).ifPresent(records::add);
    }
    format.checkInputComplete();
    return records;
  }

  private static RecordHeader header(String name, String value) {
    return new RecordHeader(name, value.getBytes(UTF_8));
  }

  @Test
  void kcatsLineKeepsAllParts() {
    var record =
        read(KCAT
                + "\"headers\":[\"h\",\"1\",\"h\",null],\"key\":\"\",\"payload\":\"\u00c3\u00bc\"}")
            .getFirst();

    assertThat(record.partition()).isEqualTo(2);
    assertThat(record.timestamp()).isEqualTo(1_500);
    assertThat(record.key()).isEmpty();
    assertThat(record.value()).asString(UTF_8).isEqualTo("\u00fc");
    assertThat(record.headers()).containsExactly(header("h", "1"), new RecordHeader("h", null));
  }

  @Test
  void kcatsTombstoneStaysOne() {
    assertThat(read(KCAT + "\"key\":\"k\",\"payload\":null}").getFirst().value()).isNull();
  }

  @Test
  void kcatPrintsBinaryDataAsItIs() {
    var record =
        read(KCAT
                + "\"headers\":[\"\u00c3\u00bc\",\"x\"],\"key\":\"\u00c3\u00bc\","
                + "\"payload\":\"\\u0000\u00ff\\n\\\\u00ff\"}")
            .getFirst();

    assertThat(record.key()).containsExactly(0xc3, 0xbc);
    assertThat(record.value()).containsExactly(0, 0xff, '\n', '\\', 'u', '0', '0', 'f', 'f');
    assertThat(record.headers()).containsExactly(header("\u00fc", "x"));
  }

  @Test
  void kcatsTimeOfAnUnknownTypeIsNone() {
    assertThat(read("{\"tstype\":\"unknown\",\"ts\":0,\"payload\":\"a\"}").getFirst().timestamp())
        .isNull();
  }

  @Test
  void rpkSpreadsARecordOverLines() {
    String one =
        """
        {
          "topic": "a",
          "key": "k",
          "value": "}\\n\\u003c",
          "headers": [
            {
              "key": "trace",
              "value": "c"
            }
          ],
          "timestamp": 1500,
          "partition": 1,
          "offset": 0
        }
        """;
    var records = read(one + one.replace("\n", "\r\n") + "{\"value\":\"own\"}");

    assertThat(records).hasSize(3);
    assertThat(records.subList(0, 2))
        .allSatisfy(record -> {
          assertThat(record.key()).asString(UTF_8).isEqualTo("k");
          assertThat(record.value()).asString(UTF_8).isEqualTo("}\n<");
          assertThat(record.headers()).containsExactly(header("trace", "c"));
          assertThat(record.timestamp()).isEqualTo(1_500);
          assertThat(record.partition()).isEqualTo(1);
        });
  }

  @Test
  void aReplacementCharacterIsTextUnlessRpkHasEscapedIt() {
    String ofRpk =
        "{\"topic\":\"a\",\"value\":\"%s\",\"timestamp\":1,\"partition\":0,\"offset\":0}";

    assertThat(read("{\"value\":\"\\ufffd\"}\n" + ofRpk.formatted("\u00ef\u00bf\u00bd")))
        .hasSize(2)
        .allSatisfy(it -> assertThat(it.value()).asString(UTF_8).isEqualTo("\ufffd"));
    assertThatThrownBy(() -> read(ofRpk.formatted("\\ufffd")))
        .hasMessageContaining("rpk has replaced binary data");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"topic":"a","timestamp":1,"partition":0,"offset":0} | rpk leaves out both
          {"topic":"a","value_size":3,"timestamp":1,"partition":0,"offset":0} | "value_size"
          {"value":"a","headers":[{"nmae":"h"}]} | a header has the unknown field "nmae"
          {"value":"a","headers":[{"name":"h","key":"i"}]} | a header has both name and key
          {"value":"a","payload":"b"} | unknown field "value"
          {"value":"a","ts":5} | unknown field "ts"
          {"value":"a","headers":["h","1"]} | each header must be an object
          {"tstype":"create","key":"a"} | it has no payload
          {"payload":"a","headers":["h"]} | names and values in turn
          {"payload":"a","value_schema_id":7} | "value_schema_id"
          {"payload":null,"payload_error":"no schema"} | "payload_error"
          {"payload":"\u00ff\\u00e9"} | not UTF-8
          {"Partition":0,"Offset":0,"Value":"AAE="} | kafkactl
          { | does not end
          """)
  void whatCouldBeMisreadIsRefused(String line, String reason) {
    assertThatThrownBy(() -> read(line))
        .isInstanceOf(AdminException.class)
        .hasMessageStartingWith("Line 1 ")
        .hasMessageContaining(reason);
  }

  @Test
  void aMistakeInsideARecordIsNamedByItsLine() {
    assertThatThrownBy(() -> read("\n{\n  \"key\": \"a\",\n  \"value\" \"b\"\n}"))
        .hasMessageStartingWith("Line 4 is malformed");
  }
}
