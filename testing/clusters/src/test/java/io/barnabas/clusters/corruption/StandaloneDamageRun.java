package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.DataFile.DATA;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.server.Node;
import io.barnabas.server.NodeCatalog;
import io.barnabas.world.simulated.SimulatedMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * A standalone node is damaged. It must serve every acknowledged record, or else name the file,
 * delete nothing, and use no offset twice after the loss was accepted.
 */
final class StandaloneDamageRun extends DamageRun {
  private static final String MACHINE = SimulatedCluster.machine(1);
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  StandaloneDamageRun(Cell cell, long seed) {
    super(cell, seed);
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
      await(
          "t-0 is served or offline",
          () ->
              history.read(client, 0).isPresent()
                  || node.offlinePartitions().containsKey(PARTITION));
      Optional<List<Fetched>> read = history.read(client, 0);
      if (read.isPresent()) {
        assertThat(read.get()).isEqualTo(history.expected());
      } else {
        sleepMs(CHECKPOINT_MS);
        assertNamesTarget(String.valueOf(node.offlinePartitions().get(PARTITION)));
        assertKeepsSegments(damaged);
        acceptLoss(node, client, history, damaged);
      }
      assertThat(history.tryToWrite(client, 10)).isEqualTo(Errors.NONE);
    }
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

  /** Every record whose key is still in a segment must be served then, but the damaged one. */
  private void acceptLoss(
      Node node, TestClient client, RecordHistory history, Map<Path, byte[]> damaged)
      throws Exception {
    assertThat(node.offlinePartitions().get(PARTITION)).contains("cluster elect-unclean t:0");
    assertThat(Requests.electUncleanly(client, "t")).isEqualTo(Errors.NONE);
    await("t-0 is served again", () -> history.read(client, 0).isPresent());
    List<Fetched> left = new ArrayList<>(history.read(client, 0).orElseThrow());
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
