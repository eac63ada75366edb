package io.barnabas.transactions.state;

import static io.barnabas.transactions.state.TransactionDriver.ID;
import static io.barnabas.transactions.state.TransactionDriver.TIMEOUT_MS;
import static io.barnabas.transactions.state.TransactionDriver.add;
import static io.barnabas.transactions.state.TransactionDriver.end;
import static io.barnabas.transactions.state.TransactionDriver.partitions;
import static io.barnabas.transactions.state.TransactionDriver.producer;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.coordinator.Producer;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions about one transactional id, without threads. */
class TransactionMachineTest {
  /** A client that gets a new epoch with each transaction, and one that does not. */
  private static final int OWN_EPOCHS = 2;

  private static final int ONE_EPOCH = 0;
  private static final Producer FIRST = producer(100, 0);

  private final TransactionDriver driver = new TransactionDriver();

  private Producer initialised(Optional<Producer> has) {
    ProducerResult response = driver.initialise(has);
    assertThat(response.error()).isEqualTo(Errors.NONE);
    return response.producer();
  }

  private Producer ended(Producer producer, boolean commits) {
    ProducerResult response = driver.end(producer, commits, OWN_EPOCHS);
    assertThat(response.error()).isEqualTo(Errors.NONE);
    return response.producer();
  }

  private void opened(Producer producer, int... numbers) {
    assertThat(driver.open(producer, OWN_EPOCHS, numbers)).isEqualTo(Errors.NONE);
  }

  @Test
  void eachTransactionHasItsOwnEpoch() {
    Producer producer = initialised(Optional.empty());
    assertThat(producer).isEqualTo(FIRST);
    for (int i = 0; i < 4; i++) {
      boolean commits = i % 2 == 0;
      opened(producer, 0, 1);
      opened(producer, 2);
      assertThat(driver.status()).isEqualTo(TransactionStatus.ONGOING);
      Producer next = ended(producer, commits);
      assertThat(next).isEqualTo(producer(100, i + 1));
      PendingMarkers ending = driver.mark();
      assertThat(ending.producer()).isEqualTo(next);
      assertThat(ending.commits()).isEqualTo(commits);
      assertThat(ending.version()).isEqualTo((short) 2);
      assertThat(ending.partitions()).isEqualTo(partitions(0, 1, 2));
      assertThat(driver.status().text()).isEqualTo(commits ? "CompleteCommit" : "CompleteAbort");
      assertThat(driver.open(producer, OWN_EPOCHS, 0)).isEqualTo(Errors.PRODUCER_FENCED);
      producer = next;
    }
  }

  @Test
  void olderClientsKeepTheirEpoch() {
    Producer producer = initialised(Optional.empty());
    for (boolean commits : new boolean[] {true, false, true}) {
      assertThat(driver.open(producer, ONE_EPOCH, 0)).isEqualTo(Errors.NONE);
      assertThat(driver.end(producer, commits, ONE_EPOCH).error()).isEqualTo(Errors.NONE);
      PendingMarkers ending = driver.mark();
      assertThat(ending.producer()).isEqualTo(producer);
      assertThat(ending.version()).isZero();
      assertThat(driver.end(producer, commits, ONE_EPOCH).error()).isEqualTo(Errors.NONE);
      assertThat(driver.end(producer, !commits, ONE_EPOCH).error())
          .isEqualTo(Errors.INVALID_TXN_STATE);
    }
  }

  @Test
  void aNewClientAbortsWhatTheLastOneLeftAndFencesIt() {
    Producer old = initialised(Optional.empty());
    opened(old, 0);
    long waiter =
        driver.begin(TransactionDriver.initialise(Optional.empty(), OptionalLong.empty()));
    assertThat(driver.response(waiter, ProducerResult.class)).isEmpty();
    PendingMarkers ending = driver.mark();
    assertThat(ending.commits()).isFalse();
    assertThat(ending.producer()).isEqualTo(producer(100, 1));
    assertThat(driver.response(waiter, ProducerResult.class).orElseThrow().producer())
        .isEqualTo(producer(100, 2));
    assertThat(driver.initialise(Optional.of(old)).error()).isEqualTo(Errors.PRODUCER_FENCED);
    assertThat(driver.end(old, true, OWN_EPOCHS).error()).isEqualTo(Errors.PRODUCER_FENCED);
    assertThat(driver.open(old, OWN_EPOCHS, 0)).isEqualTo(Errors.PRODUCER_FENCED);
  }

  @Test
  void aClientIsFencedByOneThatGetsAnotherIdAfterAJumpOfTheIds() {
    Producer old = initialised(Optional.empty());
    for (int jump = 0; jump < 2; jump++) {
      driver.skipProducerIds();
      driver.failOver();
      assertThat(initialised(Optional.empty()).id()).isGreaterThan(old.id());
      assertThat(driver.open(old, OWN_EPOCHS, 0)).isEqualTo(Errors.PRODUCER_FENCED);
      assertThat(driver.verify(old, 0).error()).isEqualTo(Errors.PRODUCER_FENCED);
      assertThat(driver.end(old, true, OWN_EPOCHS).error()).isEqualTo(Errors.PRODUCER_FENCED);
      assertThat(driver.initialise(Optional.of(old)).error()).isEqualTo(Errors.PRODUCER_FENCED);
      assertThat(driver.open(producer(-1, 0), OWN_EPOCHS, 0))
          .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    }
  }

  @Test
  void aFencedClientDoesNotAbortTheNewOnesTransaction() {
    Producer old = initialised(Optional.empty());
    Producer young = initialised(Optional.empty());
    opened(young, 0);
    assertThat(driver.initialise(Optional.of(old)).error()).isEqualTo(Errors.PRODUCER_FENCED);
    assertThat(driver.end(old, false, OWN_EPOCHS).error()).isEqualTo(Errors.PRODUCER_FENCED);
    assertThat(driver.status()).isEqualTo(TransactionStatus.ONGOING);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRepeatedRequestGetsTheLostResponseAgain(boolean failsOver) {
    Producer producer = initialised(Optional.empty());
    Producer resumed = initialised(Optional.of(producer));
    assertThat(resumed).isEqualTo(producer(100, 1));
    failOverIf(failsOver);
    assertThat(initialised(Optional.of(producer))).isEqualTo(resumed);
    opened(resumed, 0);
    Producer next = ended(resumed, true);
    driver.mark();
    failOverIf(failsOver);
    assertThat(ended(resumed, true)).isEqualTo(next);
    assertThat(driver.end(resumed, false, OWN_EPOCHS).error()).isEqualTo(Errors.INVALID_TXN_STATE);
    assertThat(driver.status()).isEqualTo(TransactionStatus.COMPLETE_COMMIT);
  }

  private void failOverIf(boolean failsOver) {
    if (failsOver) {
      driver.failOver();
    }
  }

  // --- markers

  @Test
  void aNewCoordinatorWritesTheSameMarkersAgain() {
    Producer producer = initialised(Optional.empty());
    opened(producer, 0, 1, 2);
    Producer next = ended(producer, true);
    PendingMarkers ending = driver.ending();
    driver.mark(ending, partitions(1));
    assertThat(driver.ending().partitions()).isEqualTo(partitions(0, 2));
    // A marker that came twice changes nothing.
    driver.mark(ending, partitions(0, 1, 2));
    assertThat(driver.status()).isEqualTo(TransactionStatus.PREPARE_COMMIT);
    driver.failOver();
    assertThat(driver.ending()).isEqualTo(ending);
    driver.mark();
    assertThat(driver.status()).isEqualTo(TransactionStatus.COMPLETE_COMMIT);
    driver.failOver();
    assertThat(driver.state().endings()).isEmpty();
    opened(next, 0);
  }

  @Test
  void theNextTransactionWaitsForTheMarkersOfTheLastOne() {
    Producer producer = initialised(Optional.empty());
    opened(producer, 0);
    Producer next = ended(producer, true);
    long added = driver.begin(add(next, OWN_EPOCHS, 1));
    assertThat(driver.response(added, PartitionsResult.class)).isEmpty();
    driver.advance(DeferredCommands.HOLD_MS - 1);
    driver.mark();
    assertThat(driver.response(added, PartitionsResult.class)).contains(PartitionsResult.ALL);
    assertThat(driver.transaction().partitions()).isEqualTo(partitions(1));
  }

  private static TransactionCommand addOfBroker(Producer producer) {
    return new TransactionCommand.Add(
        TransactionDriver.ID, producer, partitions(1), false, false, (short) OWN_EPOCHS);
  }

  @Test
  void aBrokerGetsItsResponseWithTheMarkersOfTheLastTransaction() {
    Producer producer = initialised(Optional.empty());
    opened(producer, 0);
    long added = driver.begin(addOfBroker(ended(producer, true)));
    driver.advance(19);
    assertThat(driver.response(added, PartitionsResult.class)).isEmpty();
    driver.mark();
    assertThat(driver.response(added, PartitionsResult.class)).contains(PartitionsResult.ALL);
    assertThat(driver.transaction().partitions()).isEqualTo(partitions(1));
  }

  @Test
  void slowMarkersHoldABrokerUpOnlyBrieflyAndOnce() {
    Producer producer = initialised(Optional.empty());
    opened(producer, 0);
    Producer next = ended(producer, true);
    PartitionsResult refusal = PartitionsResult.refusal(Errors.CONCURRENT_TRANSACTIONS);
    long first = driver.begin(addOfBroker(next));
    driver.advance(20);
    assertThat(driver.response(first, PartitionsResult.class)).contains(refusal);
    long second = driver.begin(addOfBroker(next));
    assertThat(driver.response(second, PartitionsResult.class)).contains(refusal);
  }

  @Test
  void markersThatTakeLongHoldNoRequestsUp() {
    Producer producer = initialised(Optional.empty());
    opened(producer, 0);
    Producer next = ended(producer, true);
    long held = driver.begin(end(next, false, OWN_EPOCHS, OptionalLong.empty()));
    driver.advance(DeferredCommands.HOLD_MS);
    assertThat(driver.response(held, ProducerResult.class).orElseThrow().error())
        .isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    assertThat(driver.open(next, OWN_EPOCHS, 0)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    assertThat(driver.initialise(Optional.empty()).error())
        .isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    driver.mark();
    opened(next, 0);
  }

  /** As when {@code transaction.version} is raised while the client has a transaction open. */
  @Test
  void aClientMayGetOwnEpochsInTheMiddle() {
    Producer producer = initialised(Optional.empty());
    assertThat(driver.open(producer, ONE_EPOCH, 0)).isEqualTo(Errors.NONE);
    opened(producer, 1);
    Producer next = ended(producer, true);
    PendingMarkers ending = driver.mark();
    assertThat(ending.producer()).isEqualTo(producer(100, 1));
    assertThat(ending.partitions()).isEqualTo(partitions(0, 1));
    assertThat(driver.open(next, ONE_EPOCH, 0)).isEqualTo(Errors.NONE);
    assertThat(driver.end(next, true, ONE_EPOCH).producer()).isEqualTo(next);
  }

  // --- transactions without records

  @Test
  void aTransactionWithoutPartitionsIsAbortedAndNotCommitted() {
    Producer producer = initialised(Optional.empty());
    assertThat(driver.end(producer, true, OWN_EPOCHS).error()).isEqualTo(Errors.INVALID_TXN_STATE);
    assertThat(driver.end(producer, false, ONE_EPOCH).error()).isEqualTo(Errors.INVALID_TXN_STATE);
    Producer next = ended(producer, false);
    assertThat(next).isEqualTo(producer(100, 1));
    assertThat(driver.state().endings()).isEmpty();
    assertThat(driver.status()).isEqualTo(TransactionStatus.COMPLETE_ABORT);
    assertThat(ended(producer, false)).isEqualTo(next);
    assertThat(ended(next, false)).isEqualTo(producer(100, 2));
  }

  @Test
  void anAbortWithoutPartitionsRightAfterACommitFencesNobody() {
    Producer producer = initialised(Optional.empty());
    opened(producer, 0);
    Producer next = ended(producer, true);
    long aborted = driver.begin(end(next, false, OWN_EPOCHS, OptionalLong.empty()));
    driver.mark();
    assertThat(driver.response(aborted, ProducerResult.class))
        .contains(ProducerResult.of(producer(100, 2)));
    opened(producer(100, 2), 0);
  }

  // --- time

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionThatIsOpenTooLongIsAborted(boolean failsOver) {
    Producer producer = initialised(Optional.empty());
    opened(producer, 0);
    driver.advance(TIMEOUT_MS / 2);
    opened(producer, 1);
    failOverIf(failsOver);
    driver.advance(TIMEOUT_MS / 2 - 1);
    assertThat(driver.status()).isEqualTo(TransactionStatus.ONGOING);
    driver.advance(1);
    PendingMarkers ending = driver.mark();
    assertThat(ending.commits()).isFalse();
    assertThat(ending.producer()).isEqualTo(producer(100, 1));
    // The client notices, aborts, and goes on.
    assertThat(driver.open(producer, OWN_EPOCHS, 0)).isEqualTo(Errors.PRODUCER_FENCED);
    assertThat(driver.end(producer, true, OWN_EPOCHS).error()).isEqualTo(Errors.PRODUCER_FENCED);
    opened(ended(producer, false), 0);
  }

  @Test
  void anOlderClientGoesOnAfterATimeOutByInitialisingItself() {
    Producer producer = initialised(Optional.empty());
    assertThat(driver.open(producer, ONE_EPOCH, 0)).isEqualTo(Errors.NONE);
    driver.advance(TIMEOUT_MS);
    // Its epoch is not that of its records, so a late record cannot come after it.
    assertThat(driver.mark().version()).isEqualTo((short) 2);
    assertThat(driver.end(producer, false, ONE_EPOCH).error()).isEqualTo(Errors.PRODUCER_FENCED);
    Producer next = initialised(Optional.of(producer));
    assertThat(driver.open(next, ONE_EPOCH, 0)).isEqualTo(Errors.NONE);
  }

  @Test
  void unusedIdsAreForgottenAndOpenOnesAreNot() {
    Producer producer = initialised(Optional.empty());
    driver.advance(TransactionDriver.LIMITS.idExpirationMs() - 1);
    assertThat(driver.state().find(ID)).isPresent();
    opened(producer, 0);
    ended(producer, true);
    driver.advance(2 * TransactionDriver.LIMITS.idExpirationMs());
    driver.mark();
    driver.advance(2 * TransactionDriver.LIMITS.idExpirationMs());
    assertThat(driver.state().find(ID)).isEmpty();
    driver.failOver();
    assertThat(driver.state().find(ID)).isEmpty();
    assertThat(driver.open(producer, OWN_EPOCHS, 0)).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    // The client brings what it had, and gets a producer id that is new.
    assertThat(initialised(Optional.of(producer))).isEqualTo(producer(101, 0));
  }

  // --- epochs that are used up

  /** A producer with the last epoch that clients get. */
  private Producer usedUp() {
    Producer last = producer(100, Transaction.LAST_EPOCH);
    assertThat(initialised(Optional.empty())).isEqualTo(FIRST);
    driver.store(Transaction.initialised(ID, last, Optional.empty(), TIMEOUT_MS, driver.nowMs()));
    return last;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterItsLastEpochAProducerGetsAnotherId(boolean failsOver) {
    Producer last = usedUp();
    opened(last, 0);
    Producer next = ended(last, true);
    assertThat(next).isEqualTo(producer(101, 0));
    assertThat(driver.ending().producer()).isEqualTo(producer(100, Short.MAX_VALUE));
    failOverIf(failsOver);
    // The client uses the new id before the markers of the old one are written.
    long added = driver.begin(add(next, OWN_EPOCHS, 1));
    long repeated = driver.begin(end(last, true, OWN_EPOCHS, OptionalLong.empty()));
    driver.mark();
    assertThat(driver.response(added, PartitionsResult.class)).contains(PartitionsResult.ALL);
    assertThat(driver.response(repeated, ProducerResult.class).orElseThrow().error())
        .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    assertThat(driver.transaction().producer()).isEqualTo(next);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRepeatedEndOfTheLastEpochGetsTheSameNewId(boolean failsOver) {
    Producer last = usedUp();
    opened(last, 0);
    Producer next = ended(last, true);
    driver.mark();
    failOverIf(failsOver);
    assertThat(ended(last, true)).isEqualTo(next);
    opened(next, 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTimeOutInTheLastEpochLeavesTheProducerAWay(boolean byAborting) {
    Producer last = usedUp();
    opened(last, 0);
    driver.advance(TIMEOUT_MS);
    assertThat(driver.mark().producer()).isEqualTo(producer(100, Short.MAX_VALUE));
    driver.failOver();
    Producer next = byAborting ? ended(last, false) : initialised(Optional.of(last));
    assertThat(next).isEqualTo(producer(101, 0));
    opened(next, 0);
  }

  @Test
  void aNewClientTakesOverInTheLastEpoch() {
    Producer last = usedUp();
    opened(last, 0);
    long waiter =
        driver.begin(TransactionDriver.initialise(Optional.empty(), OptionalLong.empty()));
    driver.mark();
    assertThat(driver.response(waiter, ProducerResult.class))
        .contains(ProducerResult.NEEDS_PRODUCER_ID);
    assertThat(initialised(Optional.empty())).isEqualTo(producer(101, 0));
    assertThat(driver.initialise(Optional.of(last)).error()).isEqualTo(Errors.PRODUCER_FENCED);
  }

  /** No client ever gets the greatest epoch. A transaction in it could have no marker. */
  @Test
  void theEpochOfMarkersBeginsNoTransaction() {
    opened(usedUp(), 0);
    driver.advance(TIMEOUT_MS);
    Producer ofMarkers = driver.mark().producer();
    assertThat(driver.open(ofMarkers, OWN_EPOCHS, 0)).isEqualTo(Errors.PRODUCER_FENCED);
  }

  @Test
  void anEmptyAbortInTheLastEpochGetsAnotherId() {
    Producer last = usedUp();
    assertThat(ended(last, false)).isEqualTo(producer(101, 0));
  }

  // --- checks

  @Test
  void partitionsAreVerified() {
    Producer producer = initialised(Optional.empty());
    assertThat(driver.verify(producer, 0).missing()).isEqualTo(partitions(0));
    opened(producer, 0, 1);
    assertThat(driver.verify(producer, 0, 1, 2).missing()).isEqualTo(partitions(2));
    assertThat(driver.verify(producer(100, 1), 0).error()).isEqualTo(Errors.PRODUCER_FENCED);
    assertThat(driver.verify(producer(7, 0), 0).error())
        .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    Producer next = ended(producer, true);
    assertThat(driver.verify(next, 0).error()).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
    driver.mark();
    assertThat(driver.verify(next, 0).missing()).isEqualTo(partitions(0));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, 900_001})
  void timeOutsHaveBounds(int timeoutMs) {
    long waiter =
        driver.begin(
            new TransactionCommand.Initialise(ID, timeoutMs, Optional.empty(), OptionalLong.of(1)));
    assertThat(driver.response(waiter, ProducerResult.class).orElseThrow().error())
        .isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT);
  }

  @Test
  void unknownIdsHaveNoTransactions() {
    assertThat(driver.open(FIRST, OWN_EPOCHS, 0)).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    assertThat(driver.end(FIRST, true, OWN_EPOCHS).error())
        .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
  }
}
