package io.barnabas.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.Value;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** A producer has had its records 0, 1 and 2 acknowledged at these offsets. */
class LedgerTest {
  private final SentRecords sent = new SentRecords(0, 1);

  LedgerTest() {
    for (int offset = 0; offset < 3; offset++) {
      sent.acknowledged(0, sent.send(0), offset);
    }
  }

  /** The forbidden anomalies of a partition that has the records of these numbers. */
  private List<AnomalyKind> anomalies(int... numbers) {
    Findings findings = new Findings();
    Ledger.Audit audit = new Ledger.Audit(new TopicPartition("t", 0), List.of(sent), findings);
    for (int offset = 0; offset < numbers.length; offset++) {
      audit.read(offset, new Value(0, numbers[offset]));
    }
    assertThat(audit.end()).isEqualTo(numbers.length);
    return Arrays.stream(AnomalyKind.values())
        .filter(kind -> kind.isForbidden() && findings.count(kind) > 0)
        .toList();
  }

  @Test
  void acceptsEachRecordAtItsOffset() {
    assertThat(anomalies(0, 1, 2)).isEmpty();
  }

  @Test
  void findsLostDuplicatedAndMisplacedRecords() {
    assertThat(anomalies(0, 1)).containsExactly(AnomalyKind.UNSEEN);
    assertThat(anomalies(0, 2)).contains(AnomalyKind.LOST_WRITE);
    assertThat(anomalies(0, 1, 2, 2)).containsExactly(AnomalyKind.DUPLICATE);
    assertThat(anomalies(0, 2, 1)).containsExactly(AnomalyKind.INCONSISTENT_OFFSETS);
  }

  @Test
  void allowedLossExcusesNeitherDuplicatesNorReordering() {
    sent.allowLoss();
    assertThat(anomalies(0, 2)).isEmpty();
    assertThat(anomalies(0, 1, 1)).containsExactly(AnomalyKind.DUPLICATE);
    assertThat(anomalies(0, 2, 1)).containsExactly(AnomalyKind.NONMONOTONIC_SEND);
  }
}
