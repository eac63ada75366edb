package io.barnabas.records.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DataNode;
import io.barnabas.api.simulated.FakeCall;
import io.barnabas.api.simulated.Wire;
import io.barnabas.net.Access;
import io.barnabas.records.RecordsNode;
import io.barnabas.records.fetch.FetchHandler;
import io.barnabas.records.fetch.FetchLimits;
import io.barnabas.replica.isr.Role;
import io.barnabas.replica.isr.TopicMode;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** A leader's stream, request by request. The test plays node 2, which has no records yet. */
class StreamHandlerTest {
  private static final int WINDOW_BYTES = 4_000;
  private static final int PARTITIONS = 3;

  /** Three of these fit into a partition's part of the window, and seven into the window. */
  private static final String SMALL = "s".repeat(480);

  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
  private StreamMode mode = StreamMode.AUTO;
  private boolean isListenerForNodes = true;

  private final class Follower {
    final DataNode node;
    final Uuid topic;
    final StreamHandler handler;
    final List<FakeCall> calls = new ArrayList<>();
    int taken;

    Follower(DataNode node) {
      this.node = node;
      topic = node.topic("t", PARTITIONS, Map.of());
      var limits = new FetchLimits(1 << 20, 10, _ -> isListenerForNodes, true);
      var fetches = new FetchHandler(node.world, node.replicas, node::image, limits);
      handler =
          new StreamHandler(node.world, node.replicas, node::image, limits, () -> mode, fetches);
    }

    void append(int partition, int batches, String value) {
      for (int i = 0; i < batches; i++) {
        node.append(topic, partition, value);
      }
    }

    /** Joins the ISR, and opens the stream with all its requests. */
    void open() {
      for (int i = 0; i < PARTITIONS; i++) {
        Role role = new Role.Leader(0, 1, List.of(1, 2), List.of(1, 2), List.of());
        node.replicas.require(topic, i).changeRole(role, 1, TopicMode.ORDINARY);
      }
      send(opening(), Access.UNLIMITED);
      while (calls.size() < Pacing.REQUESTS) {
        send(request(0), Access.UNLIMITED);
      }
      assertThat(takeEntries()).isEmpty();
      assertThat(taken).isOne();
    }

    FetchRequestData opening() {
      FetchRequestData request = request(0);
      TaggedField.OPENS_STREAM.mark(request);
      return request;
    }

    FetchRequestData request(long finished, FetchPartition... positions) {
      FetchRequestData request =
          Wire.fetch(topic, positions)
              .setMaxWaitMs(500)
              .setMaxBytes(WINDOW_BYTES)
              .setReplicaState(new ReplicaState().setReplicaId(2).setReplicaEpoch(1));
      TaggedField.STREAM.mark(request);
      TaggedField.FINISHED_RESPONSES.putLong(request, finished);
      return request;
    }

    FakeCall send(FetchRequestData request, Access access) {
      FakeCall call = new FakeCall(DataNode.FETCH, "test", access);
      calls.add(call);
      handler.handle(request, call);
      return call;
    }

    /** Sends a request, and returns the entries of the following responses. */
    List<String> exchange(long finished, FetchPartition... positions) {
      send(request(finished, positions), Access.UNLIMITED);
      return takeEntries();
    }

    /** Each entry is its partition, and its previous end and number of records or "ended". */
    List<String> takeEntries() {
      sleepMs(20);
      List<String> entries = new ArrayList<>();
      while (taken < calls.size() && calls.get(taken).hasResponded()) {
        FetchResponseData response = calls.get(taken++).await(FetchResponseData.class);
        assertThat(TaggedField.STREAM.isIn(response)).isTrue();
        Wire.partitions(response).forEach(entry -> entries.add(describe(entry)));
      }
      return entries;
    }

    boolean isStreamed(int partition) {
      return node.replicas.require(topic, partition).isStreamedTo(2);
    }

    /** Asserts that the stream has ended, and that its waiting requests have been refused. */
    void assertEnded() {
      sleepMs(20);
      assertThat(calls).allMatch(FakeCall::hasResponded);
      assertThat(TaggedField.STREAM.isIn(calls.getLast().await(FetchResponseData.class))).isFalse();
      assertThat(isStreamed(0)).isFalse();
    }
  }

  private static String describe(PartitionData entry) {
    return TaggedField.ENDS_SUBSCRIPTION.isIn(entry)
        ? entry.partitionIndex() + ": ended"
        : "%s: %s+%s"
            .formatted(
                entry.partitionIndex(),
                TaggedField.PREVIOUS_END.findLong(entry).orElseThrow(),
                Wire.valuesOf(entry).size());
  }

  private static FetchPartition report(int partition, long offset, long id) {
    FetchPartition position =
        Wire.at(partition, offset).setCurrentLeaderEpoch(0).setLogStartOffset(0);
    TaggedField.SUBSCRIPTION_ID.putLong(position, id);
    return position;
  }

  private static FetchPartition subscribe(int partition) {
    FetchPartition position = report(partition, 0, partition);
    TaggedField.SUBSCRIBES.mark(position);
    return position;
  }

  private void sleepMs(long ms) {
    world.threads().sleep(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  private void run(Consumer<Follower> body) {
    RunEnd end =
        world.run(() -> RecordsNode.with(world, 10, node -> body.accept(new Follower(node))));
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  /** Runs a test in which partition 0 is subscribed, and its only record has been sent. */
  private void runSubscribed(Consumer<Follower> body) {
    run(follower -> {
      follower.append(0, 1, SMALL);
      follower.open();
      assertThat(follower.exchange(1, subscribe(0))).containsExactly("0: 0+1");
      assertThat(follower.isStreamed(0)).isTrue();
      body.accept(follower);
    });
  }

  @Test
  void aPartitionUsesAtMostHalfOfTheWindowAndGoesOnWhenItsResponsesAreFinished() {
    run(follower -> {
      follower.append(0, 5, SMALL);
      follower.append(1, 1, SMALL);
      follower.open();
      assertThat(follower.exchange(1, subscribe(0))).containsExactly("0: 0+3");
      assertThat(follower.exchange(1, subscribe(1))).containsExactly("1: 0+1");
      assertThat(follower.exchange(1)).isEmpty();
      assertThat(follower.exchange(2)).containsExactly("0: 3+2");
    });
  }

  @Test
  void aBatchThatWaitsForTheWindowIsNotOvertaken() {
    run(follower -> {
      follower.append(0, 9, SMALL);
      follower.append(1, 9, SMALL);
      follower.append(2, 1, "l".repeat(1_800));
      follower.open();
      assertThat(follower.exchange(1, subscribe(0))).containsExactly("0: 0+3");
      assertThat(follower.exchange(1, subscribe(1))).containsExactly("1: 0+3");
      assertThat(follower.exchange(1, subscribe(2))).isEmpty();
      assertThat(follower.exchange(follower.taken)).containsExactly("0: 3+3", "1: 3+3");
      assertThat(follower.exchange(follower.taken)).startsWith("2: 0+1");
    });
  }

  @Test
  void aBatchThatCanNeverFitEndsItsSubscription() {
    run(follower -> {
      follower.append(0, 1, "x".repeat(WINDOW_BYTES / 2));
      follower.open();
      assertThat(follower.exchange(1, subscribe(0))).containsExactly("0: ended");
      assertThat(follower.isStreamed(0)).isFalse();
    });
  }

  @Test
  void aRefusedSubscriptionEndsAtOnce() {
    runSubscribed(follower ->
        assertThat(follower.exchange(2, subscribe(1).setFetchOffset(9), subscribe(77)))
            .containsExactly("1: ended", "77: ended"));
  }

  @Test
  void aReportCountsOnlyForTheSubscriptionThatItNames() {
    runSubscribed(follower -> {
      assertThat(follower.exchange(2, report(0, 9, 5))).isEmpty();
      assertThat(follower.exchange(2, report(0, 9, 0))).containsExactly("0: ended");
    });
  }

  @Test
  void onlyTheOldestRequestTimesOutAndTheNewestIsKept() {
    runSubscribed(follower -> {
      int before = follower.taken;
      sleepMs(1_100);
      assertThat(follower.takeEntries()).isEmpty();
      assertThat(follower.taken).isEqualTo(before + 2);
      sleepMs(20_000);
      follower.takeEntries();
      assertThat(follower.taken).isEqualTo(follower.calls.size() - 1);
      sleepMs(10_000);
      follower.assertEnded();
    });
  }

  @Test
  void aSurplusRequestIsAnsweredAtOnce() {
    runSubscribed(follower -> {
      for (int i = 0; i < 5; i++) {
        follower.exchange(2);
      }
      assertThat(follower.calls.size() - follower.taken).isEqualTo(Pacing.REQUESTS);
    });
  }

  @Test
  void aLostConnectionEndsTheStream() {
    runSubscribed(follower -> {
      follower.calls.getLast().disconnect();
      follower.assertEnded();
    });
  }

  @Test
  void aStoppingNodeEndsTheStream() {
    runSubscribed(follower -> {
      follower.calls.getLast().drain();
      follower.assertEnded();
    });
  }

  @Test
  void theModeNeverEndsTheStream() {
    runSubscribed(follower -> {
      mode = StreamMode.NEVER;
      follower.send(follower.request(2), Access.UNLIMITED);
      follower.assertEnded();
    });
  }

  @Test
  void aRevokedPermissionEndsTheStream() {
    runSubscribed(follower -> {
      FakeCall denied = follower.send(follower.request(2), (_, _, _) -> false);
      follower.assertEnded();
      assertThat(denied.await(FetchResponseData.class).errorCode())
          .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
    });
  }

  @Test
  void anotherBrokerOnTheSameConnectionEndsTheStream() {
    runSubscribed(follower -> {
      FetchRequestData request = follower.request(2);
      request.replicaState().setReplicaId(1);
      follower.send(request, Access.UNLIMITED);
      follower.assertEnded();
    });
  }

  @Test
  void onlyARegisteredBrokerAtAListenerForNodesOpensAStream() {
    run(follower -> {
      follower.send(follower.request(0, subscribe(0)), Access.UNLIMITED);
      follower.assertEnded();
      follower.send(follower.opening().setReplicaState(new ReplicaState()), Access.UNLIMITED);
      follower.assertEnded();
      FetchRequestData earlier = follower.opening();
      earlier.replicaState().setReplicaEpoch(0);
      follower.send(earlier, Access.UNLIMITED);
      follower.assertEnded();
      isListenerForNodes = false;
      follower.send(follower.opening(), Access.UNLIMITED);
      follower.assertEnded();
    });
  }
}
