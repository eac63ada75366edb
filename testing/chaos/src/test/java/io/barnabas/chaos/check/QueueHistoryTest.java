package io.barnabas.chaos.check;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Test;

/** Histories of one record: those that faults explain, and those that only a bug does. */
class QueueHistoryTest {
  private static final long OFFSET = 7;
  private static final long COMMIT_MS = 5;

  private final Findings findings = new Findings();
  private final QueueHistory history = new QueueHistory("jobs-0", findings);

  @Test
  void aReleasedRecordIsAcceptedByAnother() {
    confirmed("a", 10, 20, RELEASE);
    confirmed("b", 21, 30, ACCEPT);
    assertThat(found()).isEmpty();
  }

  @Test
  void aRecordThatNeverCameIsUnprocessed() {
    assertThat(found()).containsExactly(AnomalyKind.UNPROCESSED);
  }

  @Test
  void aReleasedRecordMustComeAgain() {
    confirmed("a", 10, 20, RELEASE);
    assertThat(found()).containsExactly(AnomalyKind.UNPROCESSED);
  }

  @Test
  void aFailedAcceptMayHaveTakenEffect() {
    failed("a", 10, 20, ACCEPT);
    assertThat(found()).containsExactly(AnomalyKind.UNCERTAIN_ACCEPT);
  }

  @Test
  void aLaterHolderDisprovesAFailedAccept() {
    failed("a", 10, 20, ACCEPT);
    confirmed("b", 30, 40, RELEASE);
    assertThat(found()).containsExactly(AnomalyKind.UNPROCESSED);
  }

  @Test
  void aStalledMemberLosesItsLock() {
    failed("a", 10, 90, ACCEPT);
    confirmed("b", 30, 40, ACCEPT);
    assertThat(found()).isEmpty();
  }

  @Test
  void aStaleResponseMayArriveAfterTheAccept() {
    confirmed("a", 10, 20, ACCEPT);
    failed("b", 30, 40, ACCEPT);
    assertThat(found()).isEmpty();
  }

  @Test
  void nobodyHoldsAnAcceptedRecord() {
    confirmed("a", 10, 20, ACCEPT);
    confirmed("a", 30, 40, RELEASE);
    assertThat(found()).containsExactly(AnomalyKind.DELIVERED_AGAIN);
  }

  @Test
  void nobodyHoldsARejectedRecord() {
    confirmed("a", 10, 20, REJECT);
    confirmed("b", 30, 40, REJECT);
    history.deadLetter(OFFSET, QueueHistory.REJECTED);
    assertThat(found()).containsExactly(AnomalyKind.DELIVERED_AGAIN);
  }

  @Test
  void aNewMemberHasNoStaleResponse() {
    confirmed("a", 10, 20, ACCEPT);
    history.delivered(OFFSET, new Delivery(new Delivery.Poll("b", 26, 30, 40, 45), RELEASE, false));
    assertThat(found()).containsExactly(AnomalyKind.DELIVERED_AGAIN);
  }

  @Test
  void confirmedLocksDoNotOverlap() {
    confirmed("a", 10, 90, ACCEPT);
    confirmed("b", 30, 40, RELEASE);
    assertThat(found()).containsExactly(AnomalyKind.HELD_TWICE);
  }

  @Test
  void onlyOneOfTwoConcurrentAcceptsIsConfirmed() {
    confirmed("a", 10, 20, ACCEPT);
    confirmed("b", 21, 22, ACCEPT);
    assertThat(found()).containsExactly(AnomalyKind.HELD_TWICE);
  }

  @Test
  void aClientMayRegainALockInTheBackground() {
    confirmed("a", 10, 90, ACCEPT);
    confirmed("b", 30, 40, RELEASE);
    failed("a", 95, 99, ACCEPT);
    assertThat(found()).isEmpty();
  }

  @Test
  void aConfirmedRejectNeedsADeadLetter() {
    failed("a", 10, 90, ACCEPT);
    confirmed("b", 30, 40, REJECT);
    assertThat(found()).containsExactly(AnomalyKind.LOST_DEAD_LETTER);
  }

  @Test
  void deadLettersMayRepeat() {
    failed("a", 10, 20, REJECT);
    history.deadLetter(OFFSET, QueueHistory.REJECTED);
    history.deadLetter(OFFSET, QueueHistory.REJECTED);
    assertThat(found()).containsExactly(AnomalyKind.REPEATED_DEAD_LETTER);
  }

  @Test
  void lostResponsesMayReachTheDeliveryLimit() {
    history.deadLetter(OFFSET, QueueHistory.DELIVERY_LIMIT);
    assertThat(found()).isEmpty();
  }

  @Test
  void anAcceptedRecordHasNoDeadLetter() {
    confirmed("a", 10, 20, ACCEPT);
    history.deadLetter(OFFSET, QueueHistory.DELIVERY_LIMIT);
    assertThat(found()).containsExactly(AnomalyKind.FALSE_DEAD_LETTER);
  }

  @Test
  void aRejectIsNotInvented() {
    confirmed("a", 10, 20, RELEASE);
    history.deadLetter(OFFSET, QueueHistory.REJECTED);
    assertThat(found()).containsExactly(AnomalyKind.FALSE_DEAD_LETTER);
  }

  @Test
  void aRejectIsNotForgotten() {
    confirmed("a", 10, 20, REJECT);
    history.deadLetter(OFFSET, QueueHistory.DELIVERY_LIMIT);
    assertThat(found()).containsExactly(AnomalyKind.FALSE_DEAD_LETTER);
  }

  private void confirmed(String member, long receivedMs, long sentMs, AcknowledgeType type) {
    history.delivered(OFFSET, new Delivery(poll(member, receivedMs, sentMs), type, true));
  }

  private void failed(String member, long receivedMs, long sentMs, AcknowledgeType type) {
    history.delivered(OFFSET, new Delivery(poll(member, receivedMs, sentMs), type, false));
  }

  private static Delivery.Poll poll(String member, long receivedMs, long sentMs) {
    return new Delivery.Poll(member, 0, receivedMs, sentMs, sentMs + COMMIT_MS);
  }

  private List<AnomalyKind> found() {
    history.check(OFFSET);
    return Arrays.stream(AnomalyKind.values()).filter(kind -> findings.count(kind) > 0).toList();
  }
}
