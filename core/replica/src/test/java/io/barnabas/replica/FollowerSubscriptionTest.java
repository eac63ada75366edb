package io.barnabas.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.replica.isr.LogBounds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalInt;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.junit.jupiter.api.Test;

/** What a leader sends in a subscription, and which reports it believes. */
class FollowerSubscriptionTest extends LeaderFixture {
  private static FetchSpec position(long offset, int leaderEpoch, OptionalInt lastEpoch) {
    return new FetchSpec(
        offset, 0, false, OptionalInt.of(leaderEpoch), lastEpoch, ReadLimit.LOG_END, true, 0);
  }

  private static FollowerSubscription subscribe(Replica replica, long offset) {
    return replica.subscribe(position(offset, replica.leaderEpoch(), OptionalInt.empty()), 2, 2);
  }

  /** Returns the new sent end. */
  private static long send(FollowerSubscription subscription, int maxBytes) {
    FollowerSubscription.Batches batches = subscription.read(maxBytes);
    batches.read().close();
    subscription.markSent(batches);
    return batches.nextEnd();
  }

  /** Subscribes node 2, appends three durable records, and sends the first two. */
  private FollowerSubscription withTwoSent(Replica replica) {
    FollowerSubscription subscription = subscribe(replica, 0);
    append(replica);
    append(replica);
    assertThat(send(subscription, 1_000)).isEqualTo(2);
    append(replica);
    sleep(50);
    return subscription;
  }

  private static void report(FollowerSubscription subscription, long offset, int epoch) {
    subscription.report(new LogBounds(0, offset), epoch);
  }

  private static void assertEnded(FollowerSubscription subscription, long highWatermark) {
    assertThat(subscription.replica().highWatermark()).isEqualTo(highWatermark);
    assertThat(subscription.isActive()).isFalse();
    assertThatThrownBy(() -> subscription.read(1_000)).isInstanceOf(ApiException.class);
  }

  @Test
  void readsContinueAtTheSentEndAndOnlyReportsRaiseTheHighWatermark() {
    run(replica -> {
      FollowerSubscription subscription = withTwoSent(replica);
      append(replica);
      assertThat(send(subscription, 1)).as("cut after one batch").isEqualTo(3);
      assertThat(send(subscription, 1_000)).isEqualTo(4);
      assertThat(send(subscription, 1_000)).isEqualTo(4);
      assertThat(replica.highWatermark()).isZero();
      report(subscription, 2, 0);
      assertThat(replica.highWatermark()).isEqualTo(2);
      assertThat(replica.isStreamedTo(2)).isTrue();
      assertThat(replica.isStreamedTo(3)).isFalse();
    });
  }

  @Test
  void aReportBeyondTheSentEndIsIgnored() {
    run(replica -> {
      FollowerSubscription subscription = withTwoSent(replica);
      report(subscription, 3, 0);
      report(subscription, 2, 0);
      assertEnded(subscription, 0);
    });
  }

  @Test
  void aReportBelowThePreviousOneIsIgnored() {
    run(replica -> {
      FollowerSubscription subscription = withTwoSent(replica);
      report(subscription, 1, 0);
      report(subscription, 0, 0);
      assertEnded(subscription, 1);
      assertThat(replica.replication().followers(true).getFirst().log().end()).isOne();
    });
  }

  @Test
  void aReportThatNamesAnotherEpochIsIgnored() {
    run(replica -> {
      FollowerSubscription subscription = withTwoSent(replica);
      report(subscription, 2, 1);
      assertEnded(subscription, 0);
    });
  }

  @Test
  void aReportOfAnEarlierLeadershipIsIgnoredWhicheverEpochItNames() {
    for (int named : new int[] {0, 2}) {
      FollowerSubscriptionTest test = new FollowerSubscriptionTest();
      test.run(replica -> {
        FollowerSubscription subscription = test.withTwoSent(replica);
        change(replica, follower(1));
        change(replica, leader(2, 2, 1, 2));
        report(subscription, 2, named);
        assertEnded(subscription, 0);
      });
    }
  }

  @Test
  void aReportOfAnEarlierRegistrationIsIgnored() {
    run(replica -> {
      FollowerSubscription subscription = withTwoSent(replica);
      registerAgain(2);
      report(subscription, 2, 0);
      assertEnded(subscription, 0);
    });
  }

  @Test
  void aFetchEndsTheSubscriptionEvenIfItFails() {
    run(replica -> {
      FollowerSubscription subscription = withTwoSent(replica);
      assertThatThrownBy(() -> fetch(replica, 2, 99)).isInstanceOf(OffsetOutOfRangeException.class);
      report(subscription, 2, 0);
      assertEnded(subscription, 0);
    });
  }

  @Test
  void aLaterSubscriptionEndsTheEarlierOne() {
    run(replica -> {
      FollowerSubscription earlier = withTwoSent(replica);
      FollowerSubscription later = subscribe(replica, 1);
      report(earlier, 2, 0);
      assertEnded(earlier, 1);
      assertThat(later.isActive()).isTrue();
      assertThat(replica.isStreamedTo(2)).isTrue();
    });
  }

  @Test
  void aClosedReplicaEndsIt() {
    run(replica -> {
      FollowerSubscription subscription = withTwoSent(replica);
      replica.close();
      report(subscription, 2, 0);
      assertEnded(subscription, 0);
    });
  }

  @Test
  void leavingTheIsrEndsIt() {
    run(replica -> {
      FollowerSubscription subscription = withTwoSent(replica);
      change(replica, leader(0, 1, 1));
      assertEnded(subscription, 0);
    });
  }

  @Test
  void onlyAnInSyncFollowerWhoseLogAgreesMaySubscribe() {
    run(replica -> {
      append(replica);
      change(replica, leader(1, 1, 1, 2));
      append(replica);
      FetchSpec agreeing = position(1, 1, OptionalInt.of(0));
      assertThatThrownBy(() -> replica.subscribe(agreeing, 3, 3)).hasMessageContaining("ISR");
      assertThatThrownBy(() -> replica.subscribe(agreeing, 2, 7))
          .hasMessageContaining("registered");
      assertThatThrownBy(() -> replica.subscribe(position(2, 1, OptionalInt.of(0)), 2, 2))
          .hasMessageContaining("diverges");
      assertThatThrownBy(() -> replica.subscribe(position(1, 0, OptionalInt.of(0)), 2, 2))
          .hasMessageContaining("is over");
      assertThat(replica.isStreamedTo(2)).isFalse();
      assertThat(replica.subscribe(agreeing, 2, 2).isActive()).isTrue();
    });
  }

  /** Appends a record every 10 ms. Each report is so many records behind. */
  private FollowerSubscription streamWithDelay(Replica replica, int records, int behind) {
    FollowerSubscription subscription = subscribe(replica, 0);
    Deque<Long> inFlight = new ArrayDeque<>();
    for (int i = 0; i < records && subscription.isActive(); i++) {
      append(replica);
      inFlight.add(send(subscription, 1_000));
      report(subscription, inFlight.size() > behind ? inFlight.removeFirst() : 0, 0);
      sleep(10);
    }
    return subscription;
  }

  @Test
  void aFollowerWhoseReportsAreAlwaysARoundTripOldStaysInTheIsr() {
    run(replica -> {
      assertThat(streamWithDelay(replica, 300, 3).isActive()).isTrue();
      assertThat(proposals).isEmpty();
    });
  }

  @Test
  void aSlowFollowerIsProposedOutOfTheIsrAndReturnsToFetch() {
    run(replica -> {
      assertThat(streamWithDelay(replica, 300, 250).isActive()).isFalse();
      assertThat(proposals.getFirst().brokers()).containsExactly(1);
    });
  }
}
