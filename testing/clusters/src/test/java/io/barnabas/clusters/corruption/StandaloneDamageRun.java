package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.DataFile.DATA;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.reports.replicas.AcceptLossRequest;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * A standalone node is damaged. It must serve every acknowledged record, or else report the loss
 * and serve all other records. If it may not skip records, it names the file and deletes nothing
 * until an operator accepts the loss. It never uses an offset twice.
 */
final class StandaloneDamageRun extends DamageRun {
  private static final String MACHINE = SimulatedCluster.machine(1);
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  private final boolean skipsLostRecords;

  StandaloneDamageRun(Cell cell, long seed) {
    super(cell, seed);
    skipsLostRecords = random.nextBoolean();
    settings.put("log.recovery.skip.lost.records", Boolean.toString(skipsLostRecords));
    settings.put("node.id", "1");
    settings.put("log.dirs", DATA.toString());
    settings.put("listeners", "PLAINTEXT://:9092");
    settings.put("advertised.listeners", "PLAINTEXT://%s:9092".formatted(MACHINE));
  }

  @Override
  boolean run() throws Exception {
    Node node = start();
    RecordHistory history;
    try (TestClient client = client(1)) {
      history = createTopics(client, List.of(1));
      writeSegment(node, client, history);
    }
    stop(node, Stop.CLEAN);
    SortedMap<Path, byte[]> stopped = FileDamage.read(disk(1), DATA);
    node = start();
    SortedMap<Path, byte[]> running;
    try (TestClient client = client(1)) {
      writeSegment(node, client, history);
      writeSegment(node, client, history);
      sleepMs(CHECKPOINT_MS);
      running = FileDamage.read(disk(1), DATA);
      history.write(client);
      history.deleteFirstRecord(client);
    }
    sleepMs(CHECKPOINT_MS);
    stop(node, cell.stop());
    if (!damage(disk(1), List.of(stopped, running))) {
      return false;
    }
    check(history, FileDamage.read(disk(1), DATA));
    return true;
  }

  private void writeSegment(Node node, TestClient client, RecordHistory history) throws Exception {
    sleepMs(600);
    history.writeSegment(client);
    fillTable(client, node.image().topicByName("table").orElseThrow().id());
  }

  private void check(RecordHistory history, Map<Path, byte[]> damaged) throws Exception {
    Node node;
    try {
      node = start();
    } catch (CompletionException e) {
      assertNamesTarget(String.valueOf(e.getMessage()));
      assertKeepsSegments(damaged);
      return;
    }
    try (TestClient client = client(1)) {
      // The read makes the node check its older batches, and the pause lets it recover.
      await(
          "t-0 is served, or its damage is known",
          () ->
              history.read(client, 0).isPresent()
                  || node.offlinePartitions().containsKey(PARTITION)
                  || isLossReported());
      sleepMs(CHECKPOINT_MS);
      if (node.offlinePartitions().containsKey(PARTITION)) {
        checkOffline(String.valueOf(node.offlinePartitions().get(PARTITION)), damaged);
        assertThat(Requests.electUncleanly(client, "t")).isEqualTo(Errors.NONE);
        checkWhatIsLeft(client, history, damaged);
      } else if (isLossReported()) {
        assertThat(skipsLostRecords).as("whether the node may skip records").isTrue();
        acceptLoss(client);
        checkWhatIsLeft(client, history, damaged);
      } else {
        assertThat(history.read(client, 0)).contains(history.expected());
      }
      assertThat(history.tryToWrite(client, 10)).isEqualTo(Errors.NONE);
    }
  }

  private boolean isLossReported() throws IOException {
    return !FileDamage.lossMarkers(disk(1)).isEmpty();
  }

  /** A node that may skip records waits only for a folder, which an operator may put back. */
  private void checkOffline(String reason, Map<Path, byte[]> damaged) throws IOException {
    if (skipsLostRecords) {
      assertThat(cell.file())
          .as(reason)
          .isIn(DataFile.PARTITION_FOLDER, DataFile.PARTITION_METADATA);
    }
    assertNamesTarget(reason);
    assertThat(reason).contains("cluster elect-unclean t:0");
    assertKeepsSegments(damaged);
  }

  private void acceptLoss(TestClient client) throws IOException {
    AcceptLossRequest request =
        new AcceptLossRequest("t", List.of(0), OptionalLong.of(world.clock().wallTimeMillis()));
    DescribeClusterResponseData response =
        client.call(
            ApiKeys.DESCRIBE_CLUSTER,
            2,
            OperationFields.toDescribeClusterRequest(request),
            DescribeClusterResponseData.class);
    assertThat(OperationFields.response(response, request).orElseThrow().partitions())
        .containsExactly(0);
    assertThat(isLossReported()).isFalse();
  }

  /** The journal may have added to a segment, or repaired it. */
  private void assertKeepsSegments(Map<Path, byte[]> damaged) throws IOException {
    Map<Path, byte[]> now = FileDamage.read(disk(1), DATA);
    damaged.forEach((file, content) -> {
      if (isSegment(file)) {
        assertThat(now.getOrDefault(file, new byte[0]).length)
            .as("the size of %s", file)
            .isGreaterThanOrEqualTo(content.length);
      }
    });
  }

  /** Every record whose key is still in a segment must be served, but the damaged one. */
  private void checkWhatIsLeft(TestClient client, RecordHistory history, Map<Path, byte[]> damaged)
      throws Exception {
    await("t-0 is served again", () -> history.read(client, 0).isPresent());
    List<Fetched> left = new ArrayList<>(history.read(client, 0).orElseThrow());
    if (!cell.file().hasRecords()) {
      assertThat(left).isEqualTo(history.expected());
    }
    // With its marker, the abort of a transaction may be lost.
    left.removeIf(each -> each.value().equals("aborted"));
    assertThat(history.expected()).containsAll(left);
    String segments =
        damaged.entrySet().stream()
            .filter(file -> isSegment(file.getKey()))
            .map(file -> new String(file.getValue(), ISO_8859_1))
            .collect(Collectors.joining());
    assertThat(history.expected().stream().filter(each -> !left.contains(each)))
        .filteredOn(each -> segments.contains(each.value()))
        .hasSizeLessThan(2);
  }

  private static boolean isSegment(Path file) {
    return file.startsWith(DATA.resolve("t-0")) && file.toString().endsWith(".log");
  }

  private Node start() {
    SimulatedMachine machine = world.machine(MACHINE);
    Node node = onMachine(() -> Node.start(machine, NodeCatalog.SETTINGS.parse(settings)));
    node.awaitReady();
    return node;
  }

  private void stop(Node node, Stop stop) {
    if (stop == Stop.CRASH) {
      world.machine(MACHINE).crash(crashMode);
      world.restart(MACHINE);
    } else {
      onMachine(() -> {
        node.close();
        return node;
      });
    }
  }

  private Node onMachine(Callable<Node> work) {
    CompletableFuture<Node> done = new CompletableFuture<>();
    Runnable task =
        () -> {
          try {
            done.complete(work.call());
          } catch (Exception e) {
            done.completeExceptionally(e);
          }
        };
    world.machine(MACHINE).threads().startPlatform("operator", task);
    return done.join();
  }
}
