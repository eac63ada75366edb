package io.barnabas.clusters.simulation.queues;

import static io.barnabas.clusters.simulation.queues.ShareSessionClient.ACCEPT;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.REJECT;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.queues.ShareSessionClient.Ack;
import io.barnabas.clusters.simulation.queues.ShareSessionClient.Acquired;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.reports.queues.HeapLimit;
import io.barnabas.world.heap.HeapAllowance;
import io.barnabas.world.heap.HeapShare;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Share groups whose unfinished records would fill the heaps of small nodes. */
class QueueHeapTest {
  private static final List<Integer> PARTITION = List.of(0);
  private static final long HEAP_BYTES = 8 << 20;
  private static final int RECORDS = 2_000;
  private static final int POLL_RECORDS = 250;

  @Test
  void aGroupWhoseDeadLettersFailLeavesCapacityForOthersAndIsNamed() {
    new Script() {
      @Override
      void play() {
        ShareSessionClient stuck =
            join("stuck", Map.of("errors.deadletterqueue.topic.name", "dlq.typo"));
        int rejected = work(stuck, _ -> REJECT);
        assertThat(rejected).isBetween(600, 750);
        assertThat(limit(stuck, "stuck")).contains(new HeapLimit(rejected, false));

        ShareSessionClient healthy = join("healthy", Map.of());
        assertThat(take(healthy)).hasSize(POLL_RECORDS);
        assertThat(heapOf(stuck.node(), QueueDeclarations.QUEUES).refusedMs()).isPresent();
      }
    }.carryOut();
  }

  @Test
  void groupsThatLeaveRecordsBehindStayWithinTheCoordinatorsHeapAndStillDrain() {
    new Script() {
      @Override
      void play() {
        Map<String, String> backoff =
            Map.of("share.release.backoff.mode", "fixed", "share.release.backoff.ms", "60000");
        for (int i = 0; i < 8; i++) {
          ShareSessionClient session = join("gone-" + i, backoff);
          assertThat(work(session, offset -> offset % 2 == 0 ? RELEASE : ACCEPT)).isPositive();
          assertThat(session.close(List.of()).error()).isEqualTo(Errors.NONE);
          // The next leader has not loaded the group.
          operator().moveLeader(JOBS, 0);
          await("the leader moves", () -> leader(JOBS, 0).orElseThrow() != session.node());
        }
        int coordinator = leader(Topic.SHARE_GROUP_STATE_TOPIC_NAME, 0).orElseThrow();
        nodes().on(coordinator).heap().recount();
        HeapAllowance stored = heapOf(coordinator, QueueDeclarations.SHARE_STATE);
        assertThat(stored.usedBytes()).isBetween(stored.maxBytes() / 2, stored.maxBytes() * 4 / 5);

        ShareSessionClient late = join("late", Map.of());
        List<Acquired> held = take(late);
        assertThat(held).hasSizeBetween(8, 50);
        assertThat(limit(late, "late").orElseThrow().ofCoordinator()).isTrue();
        acknowledge(late, held, _ -> ACCEPT);
        assertThat(work(late, _ -> ACCEPT)).isEqualTo(RECORDS - held.size());
        assertThat(limit(late, "late")).isEmpty();
      }
    }.carryOut();
  }

  /** Three nodes, and a topic with one partition. */
  private abstract static class Script extends QueueCluster {
    Script() {
      super(0);
    }

    abstract void play();

    @Override
    protected void runAll() {
      nodes().ids().forEach(id -> nodes().on(id).resizeHeap(HEAP_BYTES));
      start(QueueSettings.withBackoff(0));
      QueueProducer producer = new QueueProducer(this, "producer");
      await("the batch is written", () -> producer.write(0, RECORDS, 0));
      play();
    }

    ShareSessionClient join(String group, Map<String, String> settings) {
      Map<String, String> all = new TreeMap<>(settings);
      all.put("share.auto.offset.reset", "earliest");
      operator().configure(new ConfigResource(ConfigResource.Type.GROUP, group), all);
      ShareMember member = new ShareMember(this, new Client(this, group), group);
      await("the member has the partition", () -> member.poll().equals(PARTITION));
      return new ShareSessionClient(jobs(), member, leader(JOBS, 0).orElseThrow(), true);
    }

    List<Acquired> take(ShareSessionClient session) {
      return awaitResult(
          "records are delivered", () -> Optional.of(poll(session)).filter(it -> !it.isEmpty()));
    }

    private List<Acquired> poll(ShareSessionClient session) {
      return session.fetch(PARTITION, POLL_RECORDS, 300, List.of()).acquired();
    }

    /** Acknowledges records until it gets no more, and returns their number. */
    int work(ShareSessionClient session, LongFunction<Byte> types) {
      int count = 0;
      for (List<Acquired> held = take(session); !held.isEmpty(); held = poll(session)) {
        acknowledge(session, held, types);
        count += held.size();
      }
      return count;
    }

    void acknowledge(ShareSessionClient session, List<Acquired> held, LongFunction<Byte> types) {
      List<Ack> acks =
          held.stream()
              .map(each -> new Ack(each.position(), types.apply(each.position().offset())))
              .toList();
      assertThat(session.acknowledge(acks).ackError(0)).isEqualTo(Errors.NONE);
    }

    Optional<HeapLimit> limit(ShareSessionClient session, String group) {
      return nodes().parts(session.node()).queues().partitions().stream()
          .filter(each -> each.group().equals(group))
          .flatMap(each -> each.heapLimit().stream())
          .findAny();
    }

    HeapAllowance heapOf(int node, HeapShare share) {
      return nodes().on(node).heap().of(share);
    }
  }
}
