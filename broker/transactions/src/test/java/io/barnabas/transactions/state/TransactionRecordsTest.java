package io.barnabas.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.Bytes;
import io.barnabas.coordinator.CoordinatorRecord;
import io.barnabas.coordinator.Producer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The hexadecimal texts were written by Apache Kafka 4.4.0's own classes. */
class TransactionRecordsTest {
  private static final String ID = "töx";
  private static final String KEY = "0000000474c3b678";
  private static final String PARTITIONS = "0261030000000000000002000262020000000100";
  private static final String TIMES = "00000000000007d000000000000003e8";
  private static final String ONGOING = "0001000000000000000500030000ea6001";
  private static final String USED_UP = "000100000000000000057fff0000ea6002";
  private static final TransactionPartitions SOME =
      TransactionPartitions.of(
          List.of(
              new TopicPartition("b", 1), new TopicPartition("a", 2), new TopicPartition("a", 0)));

  private static Bytes bytes(String hex) {
    return Bytes.of(HexFormat.of().parseHex(hex));
  }

  private static String hex(Bytes bytes) {
    return HexFormat.of().formatHex(bytes.array());
  }

  private static Transaction transaction(
      int epoch, Optional<Producer> former, long nextId, TransactionStatus status, int version) {
    boolean isEmpty = status == TransactionStatus.EMPTY;
    return new Transaction(
        ID,
        new Producer(5, (short) epoch),
        former,
        nextId,
        60_000,
        status,
        isEmpty ? TransactionPartitions.NONE : SOME,
        isEmpty ? -1 : 1_000,
        2_000,
        (short) version);
  }

  @Test
  void recordsAreWrittenAsKafkaWritesThem() {
    CoordinatorRecord open =
        TransactionRecords.of(transaction(3, Optional.empty(), -1, TransactionStatus.ONGOING, 2));
    assertThat(hex(open.key())).isEqualTo(KEY);
    assertThat(hex(open.value().orElseThrow()))
        .isEqualTo(ONGOING + "03" + PARTITIONS + TIMES + "0102020002");
    CoordinatorRecord empty =
        TransactionRecords.of(transaction(0, Optional.empty(), -1, TransactionStatus.EMPTY, 0));
    assertThat(hex(empty.value().orElseThrow()))
        .isEqualTo("0001000000000000000500000000ea60000000000000000007d0ffffffffffffffff00");
    assertThat(TransactionRecords.tombstone(ID))
        .isEqualTo(new CoordinatorRecord(bytes(KEY), Optional.empty()));
  }

  @Test
  void recordsOfKafkaAreRead() {
    String version0 =
        "0000000000000000000500030000ea60010000000200016100000002000000000000000200016200000001"
            + "00000001"
            + TIMES;
    assertThat(TransactionRecords.decode(ID, bytes(version0)))
        .contains(transaction(3, Optional.empty(), -1, TransactionStatus.ONGOING, 0));
    // Kafka notes the former producer id without its epoch.
    String tagged = "030008000000000000000401080000000000000006" + "02020002";
    assertThat(TransactionRecords.decode(ID, bytes(USED_UP + "03" + PARTITIONS + TIMES + tagged)))
        .contains(transaction(32_767, Optional.empty(), 6, TransactionStatus.PREPARE_COMMIT, 2));
    assertThat(TransactionRecords.id(bytes(KEY))).contains(ID);
  }

  @Test
  void unknownVersionsArePassedOver() {
    assertThat(TransactionRecords.id(bytes("0001" + KEY.substring(4)))).isEmpty();
    assertThat(TransactionRecords.decode(ID, bytes("0002" + ONGOING.substring(4)))).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(TransactionStatus.class)
  void whatIsWrittenIsRead(TransactionStatus status) {
    Transaction written =
        transaction(32_766, Optional.of(new Producer(4, (short) 32_766)), 6, status, 2);
    CoordinatorRecord record = TransactionRecords.of(written);
    assertThat(TransactionRecords.decode(ID, record.value().orElseThrow())).contains(written);
  }
}
