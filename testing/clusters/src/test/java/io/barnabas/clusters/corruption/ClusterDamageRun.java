package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.DataFile.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.server.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * One of three nodes is damaged. No acknowledged record may be lost, and the replicas end equal.
 */
final class ClusterDamageRun extends DamageRun {
  private static final List<Integer> NODES = List.of(1, 2, 3);

  /** Of the nodes in their order: first as they were stopped, then as they ran. */
  private final List<SortedMap<Path, byte[]>> copies = new ArrayList<>();

  private final SimulatedCluster cluster;

  ClusterDamageRun(Cell cell, long seed) {
    super(cell, seed);
    cluster = new SimulatedCluster(world, NODES.size(), false, settings);
  }

  @Override
  boolean run() throws Exception {
    RecordHistory history = write();
    List<Integer> others = new ArrayList<>(NODES);
    others.remove(Integer.valueOf(partition("t").leader()));
    int victim = partition("t").leader();
    int early = others.get(random.nextInt(2));
    int late = 6 - victim - early;
    if (cell.place() == Place.FOLLOWER) {
      victim = early;
      stop(victim);
    } else {
      stop(early);
      // With the pause, the node that returns with the damaged one is not eligible any more.
      sleepMs(random.nextBoolean() ? 0 : 4_000);
      stop(late);
      stop(victim);
    }
    if (!damage(disk(victim), List.of(copies.get(victim - 1), copies.get(victim + 2)))) {
      return false;
    }
    CompletableFuture<Node> started = cluster.begin(victim);
    if (cell.place() == Place.FIRST_TO_RETURN) {
      startTheOthers(victim, started, early, late, history);
    }
    replaceIfRefused(victim, started);
    check(history);
    return true;
  }

  /** Three segments, and copies of all files after a clean stop and while the nodes run. */
  private RecordHistory write() throws Exception {
    cluster.startAll();
    RecordHistory history;
    try (TestClient client = client(1)) {
      history = createTopics(client, NODES);
    }
    writeSegment(history);
    for (int node : NODES) {
      cluster.stop(node);
      copies.add(FileDamage.read(disk(node), DATA));
      cluster.begin(node).join();
      awaitInSync();
    }
    writeSegment(history);
    writeSegment(history);
    sleepMs(CHECKPOINT_MS);
    for (int node : NODES) {
      copies.add(FileDamage.read(disk(node), DATA));
    }
    try (TestClient leader = client(partition("t").leader())) {
      history.write(leader);
      history.deleteFirstRecord(leader);
    }
    sleepMs(CHECKPOINT_MS);
    return history;
  }

  private void writeSegment(RecordHistory history) throws Exception {
    awaitInSync();
    sleepMs(600);
    try (TestClient leader = client(partition("t").leader());
        TestClient other = client(partition("table").leader())) {
      history.writeSegment(leader);
      fillTable(other, cluster.newest().topicByName("table").orElseThrow().id());
    }
  }

  private void stop(int node) {
    if (cell.stop() == Stop.CLEAN) {
      cluster.stop(node);
    } else {
      cluster.kill(node, crashMode);
    }
  }

  /** The damaged node gets time to lead, and a producer writes to it if it can. */
  private void startTheOthers(
      int victim, CompletableFuture<Node> started, int early, int late, RecordHistory history)
      throws Exception {
    sleepMs(500);
    var _ = cluster.begin(early);
    sleepMs(8_000);
    if (started.isDone() && !started.isCompletedExceptionally()) {
      try (TestClient client = client(victim)) {
        history.tryToWrite(client, 10);
      }
    }
    cluster.begin(late).join();
  }

  /** A node may refuse its directory if it names the file. An empty one must then help. */
  private void replaceIfRefused(int victim, CompletableFuture<Node> started) throws IOException {
    try {
      started.join();
    } catch (CompletionException e) {
      assertNamesTarget(String.valueOf(e.getMessage()));
      DirectoryCopy.clear(disk(victim), DATA);
      cluster.begin(victim).join();
    }
  }

  /** Reading from every replica also makes each check its older batches. */
  private void check(RecordHistory history) throws Exception {
    await("a record is acknowledged", () -> tryToWrite(history));
    for (int node : NODES) {
      await("node %s serves all records".formatted(node), () -> read(node, history).isPresent());
    }
    awaitInSync();
    for (int node : NODES) {
      await("node %s serves them again".formatted(node), () -> read(node, history).isPresent());
      // The one record that may be more was written without an acknowledgement.
      List<Fetched> read = read(node, history).orElseThrow();
      assertThat(read).as("node %s", node).containsSubsequence(history.expected());
      assertThat(read.getFirst()).as("node %s", node).isEqualTo(history.expected().getFirst());
      assertThat(FileDamage.lossMarkers(disk(node))).as("node %s", node).isEmpty();
      assertThat(read).extracting(Fetched::value).doesNotContain("aborted").doesNotHaveDuplicates();
      assertThat(
              batches(node, read.getFirst().offset())
                  .mismatch(batches(1, read.getFirst().offset())))
          .as("the byte at which the nodes 1 and %s differ", node)
          .isEqualTo(-1);
    }
  }

  private boolean tryToWrite(RecordHistory history) throws IOException {
    int leader = partition("t").leader();
    if (leader == PartitionImage.NO_LEADER) {
      return false;
    }
    try (TestClient client = client(leader)) {
      return history.tryToWrite(client, 10) == Errors.NONE;
    }
  }

  private Optional<List<Fetched>> read(int node, RecordHistory history) throws IOException {
    try (TestClient client = client(node)) {
      return history.read(client, history.endOffset());
    }
  }

  /** A replica's bytes from the batch with an offset on. */
  private ByteBuffer batches(int node, long offset) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(FileDamage.segmentBytes(disk(node), DATA.resolve("t-0")));
    while (bytes.getLong(bytes.position()) < offset) {
      bytes.position(bytes.position() + 12 + bytes.getInt(bytes.position() + 8));
    }
    return bytes;
  }

  private void awaitInSync() throws Exception {
    await(
        "all replicas are in sync",
        () ->
            Stream.of(partition("t"), partition("table"))
                .allMatch(it -> it.leader() != PartitionImage.NO_LEADER && it.isr().size() == 3));
  }

  private PartitionImage partition(String topic) {
    ClusterImage image = cluster.newest();
    return image.partition(image.topicByName(topic).orElseThrow().id(), 0).orElseThrow();
  }
}
