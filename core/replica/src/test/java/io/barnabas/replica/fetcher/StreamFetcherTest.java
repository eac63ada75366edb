package io.barnabas.replica.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.replica.Replica;
import io.barnabas.replica.link.LeaderConnector.FetchPosition;
import io.barnabas.replica.link.LeaderConnector.FetchSessionUpdate;
import io.barnabas.replica.link.LeaderConnector.FetchedPartition;
import io.barnabas.replica.link.StreamConnection;
import io.barnabas.replica.link.StreamConnection.StreamedPartition;
import io.barnabas.replica.manager.Replicas;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What a follower does with a stream's entries. Partition 7 has one record, and is streamed. */
class StreamFetcherTest extends FollowerFixture {
  private static final int EPOCH = 3;

  private final ScriptedStream stream = new ScriptedStream();

  /** A leader's stream whose entries the test gives. */
  private static final class ScriptedStream implements StreamConnection {
    final List<FetchSessionUpdate> updates = new ArrayList<>();
    final List<StreamedPartition> arrived = new ArrayList<>();
    Runnable onResponse = () -> {};
    Consumer<FetchPosition> onReport = _ -> {};
    boolean isBroken;
    boolean isClosed;

    @Override
    public void open(Runnable listener) {
      onResponse = listener;
    }

    @Override
    public List<StreamedPartition> takeResponses() throws IOException {
      if (isBroken) {
        throw new IOException("broken");
      }
      List<StreamedPartition> taken = List.copyOf(arrived);
      arrived.clear();
      return taken;
    }

    @Override
    public void send(FetchSessionUpdate update, long flushNanos) {
      updates.add(update);
      update.changed().forEach(onReport);
    }

    @Override
    public void close() {
      isClosed = true;
    }

    List<Long> reports() {
      return updates.stream()
          .flatMap(update -> update.changed().stream())
          .map(FetchPosition::fetchOffset)
          .toList();
    }
  }

  private void runStreamed(Consumer<Replicas> body) {
    run(
        _ -> line,
        (replicas, image) -> {
          replicas.reconcile(inEpoch(image, EPOCH)).join();
          awaitAllWanted();
          sleepMs(300);
          afterResponse();
          line.offer(stream);
          afterResponse(record(7, 0, EPOCH));
          sleepMs(10);
          afterResponse(entry(NOTHING, 1));
          sleepMs(10);
          assertThat(wanted()).hasSize(PARTITIONS - 1).doesNotContain(id(7));
          assertThat(stream.reports()).containsExactly(1L);
          assertThat(replicas.fetcherStats().streamedPartitions()).isOne();
          body.accept(replicas);
        });
  }

  private static ClusterImage inEpoch(ClusterImage image, int epoch) {
    return image.apply(
        List.of(new MetadataRecord.PartitionChanged(TOPIC, 7, ledBy(2, epoch), Causes.UNRECORDED)));
  }

  private static FetchedPartition entry(ByteBuffer records, long highWatermark) {
    return new FetchedPartition(
        id(7), Errors.NONE, records, highWatermark, 0, Optional.empty(), -1);
  }

  private static StreamedPartition streamed(long offset, int epoch, long previousEnd) {
    return new StreamedPartition(entry(record(7, offset, epoch).records(), 1), previousEnd, false);
  }

  private void receive(StreamedPartition... entries) {
    stream.arrived.addAll(List.of(entries));
    stream.onResponse.run();
    sleepMs(240);
  }

  private void sleepMs(long ms) {
    world.threads().sleep(ms * SECOND_NANOS / 1_000);
  }

  private long lastFetchOffset() {
    return line.orders().stream()
        .flatMap(order -> order.changed().stream())
        .filter(position -> position.id().equals(id(7)))
        .toList()
        .getLast()
        .fetchOffset();
  }

  @Test
  void entriesThatArriveTogetherAreReportedOnceAndOnlyWhenTheyAreDurable() {
    runStreamed(replicas -> {
      Replica replica = replicas.require(TOPIC, 7);
      List<Long> durableAtReport = new ArrayList<>();
      stream.onReport = _ -> durableAtReport.add(replica.log().acknowledgedEnd());
      receive(streamed(1, EPOCH, 1), streamed(2, EPOCH, 2));
      assertThat(stream.reports()).containsExactly(1L, 3L);
      assertThat(durableAtReport).containsExactly(3L);
    });
  }

  static Stream<Arguments> refusedEntries() {
    ByteBuffer corrupt = record(7, 2, EPOCH).records();
    corrupt.put(corrupt.limit() - 2, (byte) 1);
    ByteBuffer whole = record(7, 2, EPOCH).records();
    return Stream.of(
        Arguments.argumentSet("a gap", streamed(3, EPOCH, 3)),
        Arguments.argumentSet("a repetition", streamed(1, EPOCH, 1)),
        Arguments.argumentSet("a batch below the previous end", streamed(1, EPOCH, 2)),
        Arguments.argumentSet("a later leader epoch", streamed(2, EPOCH + 1, 2)),
        Arguments.argumentSet("an earlier leader epoch", streamed(2, EPOCH - 1, 2)),
        Arguments.argumentSet(
            "a wrong checksum", new StreamedPartition(entry(corrupt, 1), 2, false)),
        Arguments.argumentSet(
            "a part of a batch",
            new StreamedPartition(entry(whole.slice(0, whole.limit() - 1), 1), 2, false)),
        Arguments.argumentSet(
            "a high watermark beyond the log", new StreamedPartition(entry(whole, 3), 2, false)),
        Arguments.argumentSet(
            "the end of the subscription", new StreamedPartition(entry(NOTHING, 1), -1, true)));
  }

  @ParameterizedTest
  @MethodSource("refusedEntries")
  void afterARefusedEntryThePartitionIsFetchedFromItsLogEnd(StreamedPartition refused) {
    runStreamed(replicas -> {
      receive(streamed(1, EPOCH, 1), refused, streamed(2, EPOCH, 2));
      Replica replica = replicas.require(TOPIC, 7);
      assertThat(replica.view().logEndOffset()).isEqualTo(2);
      assertThat(replica.view().acknowledgedEnd()).isEqualTo(2);
      assertThat(stream.updates).flatMap(FetchSessionUpdate::removed).containsExactly(id(7));
      assertThat(wanted()).contains(id(7));
      assertThat(lastFetchOffset()).isEqualTo(2);
      assertThat(stream.isClosed).isFalse();
    });
  }

  @Test
  void aPartitionIsFetchedWhileItsLeaderSendsRecordsOfAnEarlierEpoch() {
    run(
        _ -> line,
        (replicas, image) -> {
          replicas.reconcile(inEpoch(image, EPOCH)).join();
          awaitAllWanted();
          sleepMs(300);
          afterResponse();
          line.offer(stream);
          afterResponse(entry(NOTHING, 0));
          sleepMs(10);
          afterResponse(record(7, 0, EPOCH - 1));
          sleepMs(10);
          assertThat(stream.reports()).isEmpty();
          afterResponse(record(7, 1, EPOCH));
          sleepMs(10);
          assertThat(stream.reports()).containsExactly(2L);
        });
  }

  @Test
  void aBrokenStreamReturnsItsPartitions() {
    runStreamed(replicas -> {
      stream.isBroken = true;
      receive();
      assertThat(wanted()).contains(id(7));
      assertThat(stream.isClosed).isTrue();
      assertThat(replicas.fetcherStats().streamedPartitions()).isZero();
    });
  }

  @Test
  void aNewEpochOfTheSameLeaderBeginsWithAFetch() {
    runStreamed(replicas -> {
      replicas.reconcile(inEpoch(inEpoch(image(), EPOCH), EPOCH + 1)).join();
      receive(streamed(1, EPOCH, 1));
      assertThat(replicas.require(TOPIC, 7).view().logEndOffset()).isOne();
      assertThat(line.orders().getLast().changed())
          .extracting(FetchPosition::leaderEpoch)
          .containsExactly(EPOCH + 1);
      assertThat(stream.reports()).containsExactly(1L);
    });
  }
}
