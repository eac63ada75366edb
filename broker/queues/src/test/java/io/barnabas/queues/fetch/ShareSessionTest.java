package io.barnabas.queues.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.ControlNode;
import io.barnabas.api.simulated.DataNode;
import io.barnabas.queues.deadletter.DeadLetterWriter;
import io.barnabas.queues.partition.QueueContext;
import io.barnabas.queues.partition.QueueCounters;
import io.barnabas.queues.partition.QueueMemory;
import io.barnabas.queues.partition.SharePartitions;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.queues.state.SharePartitionKey;
import io.barnabas.queues.state.ShareStateClient;
import io.barnabas.settings.SettingCatalog;
import io.barnabas.world.Memo;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ShareSessionTest {
  @Test
  void unreadablePartitionsLeaveMostOfTheHeapToOthers() {
    ControlNode.run(
        SettingCatalog.of(ShareSettings.ALL),
        control ->
            DataNode.with(
                control.world(),
                node -> {
                  QueueMemory memory = new QueueMemory(Heaps.of(QueueDeclarations.QUEUES, 200_000));
                  QueueContext context = context(control, node, memory);
                  ShareSessions sessions =
                      new ShareSessions(context, new SharePartitions(context, node.replicas), 2);
                  List<SharePartitionKey> many =
                      IntStream.range(0, 150)
                          .mapToObj(i -> new SharePartitionKey("workers", Uuid.ONE_UUID, i))
                          .toList();
                  ShareSession stranger = sessions.open(new ShareSession.Key("workers", "a"), 1);
                  assertThat(stranger.update(many.subList(0, 100), List.of(), _ -> false)).isTrue();
                  assertThat(stranger.update(many, List.of(), _ -> false)).isFalse();
                  sessions.close(stranger);
                  assertThat(memory.usedBytes()).isZero();
                  ShareSession reader = sessions.open(new ShareSession.Key("workers", "b"), 2);
                  assertThat(reader.update(many, List.of(), _ -> true)).isTrue();
                  List<SharePartitionKey> madeUp =
                      many.stream()
                          .map(each -> reader.keyOf(Uuid.ZERO_UUID, each.partition()))
                          .toList();
                  assertThat(reader.update(madeUp.subList(0, 1), List.of(), _ -> false)).isTrue();
                  assertThat(reader.update(madeUp, many, _ -> false)).as("an exchange").isFalse();
                }));
  }

  @Test
  void theSessionsOfOneGroupLeaveCapacityForOthers() {
    ControlNode.run(
        SettingCatalog.of(ShareSettings.ALL),
        control ->
            DataNode.with(
                control.world(),
                node -> {
                  QueueMemory memory = new QueueMemory(Heaps.of(QueueDeclarations.QUEUES, 200_000));
                  QueueContext context = context(control, node, memory);
                  SharePartitions partitions = new SharePartitions(context, node.replicas);
                  ShareSessions sessions = new ShareSessions(context, partitions, 999);
                  int opened = 0;
                  while (sessions
                      .open(new ShareSession.Key("greedy", "m" + opened), 1)
                      .update(List.of(), List.of(), _ -> true)) {
                    opened++;
                  }
                  assertThat(memory.usedBytes()).isBetween(95_000L, 100_000L);
                  ShareSession other = sessions.open(new ShareSession.Key("other", "m"), 2);
                  assertThat(other.update(List.of(), List.of(), _ -> true)).isTrue();
                  assertThat(List.of("greedy", "other"))
                      .filteredOn(partitions::lacksHeap)
                      .containsExactly("greedy");
                  node.world.threads().sleep(TimeUnit.MINUTES.toNanos(1));
                  assertThat(partitions.lacksHeap("greedy")).isFalse();
                }));
  }

  private static QueueContext context(ControlNode control, DataNode node, QueueMemory memory) {
    return new QueueContext(
        node.world,
        new Memo<>(
            (image, group) -> ShareGroupConfig.of(control.settings().atStart(), image, group),
            String::length),
        node::image,
        new ShareStateClient(node.world, node::image, control.client()),
        new DeadLetterWriter(node.world, control.settings(), node::image, control.client()),
        memory,
        new QueueCounters());
  }
}
