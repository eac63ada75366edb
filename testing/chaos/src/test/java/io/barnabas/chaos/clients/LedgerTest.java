package io.barnabas.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.check.Value;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A producer has had its records 0, 1 and 2 acknowledged at these offsets. */
class LedgerTest {
  private boolean mayBeLost;

  /** The forbidden anomalies of a partition that has the records of these numbers. */
  private List<AnomalyKind> anomalies(int... numbers) {
    Findings findings = new Findings();
    PartitionHistory history = new PartitionHistory("t-0", findings);
    for (int offset = 0; offset < 3; offset++) {
      history.acknowledged(history.send(0), offset);
    }
    if (mayBeLost) {
      history.allowLoss(0);
    }
    PartitionHistory.Session reading = history.finalSession();
    for (int offset = 0; offset < numbers.length; offset++) {
      reading.readFinally(offset, new Value(0, numbers[offset]).packed());
    }
    history.check(_ -> 0);
    assertThat(history.finalCount()).isEqualTo(numbers.length);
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
    mayBeLost = true;
    assertThat(anomalies(0, 2)).isEmpty();
    assertThat(anomalies(0, 1, 1)).containsExactly(AnomalyKind.DUPLICATE);
    assertThat(anomalies(0, 2, 1)).containsExactly(AnomalyKind.NONMONOTONIC_SEND);
  }

  @Test
  void anEarlierFinalReadingHidesNoLoss() {
    Findings findings = new Findings();
    PartitionHistory history = new PartitionHistory("t-0", findings);
    Value value = history.send(0);
    history.acknowledged(value, 0);
    history.finalSession().readFinally(0, value.packed());
    var _ = history.finalSession();
    history.check(_ -> 0);
    assertThat(findings.count(AnomalyKind.LOST_WRITE)).isOne();
  }
}
