package io.barnabas.clusters.corruption;

import static io.barnabas.clusters.corruption.DataFile.DATA;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.Requests;
import io.barnabas.api.simulated.Requests.Fetched;
import io.barnabas.api.simulated.TestClient;
import io.barnabas.clusters.fixtures.ClusterVersion;
import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.reports.replicas.AcceptLossRequest;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.SimulatedDisk;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The partition t-0 of a simulated cluster, as a client and an operator with access to the files
 * see it. Each batch has one record, and a record is identified by its key.
 */
final class ScriptedPartition {
  static final Path FOLDER = DATA.resolve("t-0");

  /**
   * Longer than the interval between checkpoints, and than the delay of the scrub after a start.
   */
  static final int SETTLE_MS = 6_000;

  private static final int LIMIT_MS = 30_000;
  private static final int SEGMENT_MS = 300_000;

  /** So that a segment of 20 records has index entries, and a start reads only its last batches. */
  private static final int VALUE_BYTES = 1_000;

  /** The bytes of a batch up to the end of its length, which they do not count. */
  private static final int BATCH_PREFIX_BYTES = 12;

  interface Body {
    void run(ScriptedPartition partition) throws Exception;
  }

  /** A cluster, and the partition's replicas on its first nodes. Node 1 is the first leader. */
  record Setup(
      ClusterVersion version,
      int nodes,
      int replicas,
      Map<String, String> nodeSettings,
      Map<String, String> topicSettings) {
    static Setup of(ClusterVersion version, int nodes, int replicas) {
      // The replay of the journal would undo the damage.
      return new Setup(
          version,
          nodes,
          replicas,
          Map.of("log.journal.max.bytes", "0"),
          Map.of("min.insync.replicas", "1", "segment.ms", Integer.toString(SEGMENT_MS)));
    }

    Setup withNodeSetting(String name, String value) {
      return new Setup(version, nodes, replicas, with(nodeSettings, name, value), topicSettings);
    }

    Setup withTopicSetting(String name, String value) {
      return new Setup(version, nodes, replicas, nodeSettings, with(topicSettings, name, value));
    }

    private static Map<String, String> with(Map<String, String> some, String name, String value) {
      Map<String, String> all = new TreeMap<>(some);
      all.put(name, value);
      return all;
    }

    void run(Body body) {
      SimulatedCluster.run(
          1,
          nodes,
          nodeSettings,
          cluster -> {
            version.applyTo(cluster);
            List<Integer> brokers = IntStream.rangeClosed(1, replicas).boxed().toList();
            Uuid topic = cluster.createTopic(Requests.topicOn("t", brokers, topicSettings));
            body.run(new ScriptedPartition(cluster, topic, brokers));
          });
    }
  }

  /**
   * What a consumer with read_committed gets.
   *
   * @param corruptOffsets the offsets at which it got CORRUPT_MESSAGE, and sought to the next one
   * @param error the error that ended the read before the end of the log, or NONE
   */
  record Read(List<Fetched> records, List<Long> corruptOffsets, Errors error) {}

  private record Batch(Path segment, int position, int sizeBytes) {}

  private final SimulatedCluster cluster;
  private final Uuid topic;
  private final List<Integer> replicas;
  private final List<Fetched> acknowledged = new ArrayList<>();
  private long timestampMs;
  private int writtenCount;

  private ScriptedPartition(SimulatedCluster cluster, Uuid topic, List<Integer> replicas) {
    this.cluster = cluster;
    this.topic = topic;
    this.replicas = replicas;
    timestampMs = cluster.world().clock().wallTimeMillis();
  }

  SimulatedCluster cluster() {
    return cluster;
  }

  PartitionImage state() {
    return cluster.newest().partition(topic, 0).orElseThrow();
  }

  SimulatedDisk disk(int node) {
    return cluster.world().machine(SimulatedCluster.machine(node)).disk();
  }

  /** Makes a node lose power at a disk operation. With 0 it is the next one that changes a file. */
  void crashAtOperation(int node, long number, CrashMode mode) {
    disk(node).crashAtOperation(disk(node).operations() + number, mode);
  }

  boolean isCrashed(int node) {
    return cluster.world().machine(SimulatedCluster.machine(node)).isCrashed();
  }

  /** The records that {@link #write} has written, without those at some offsets. */
  List<Fetched> acknowledgedExcept(long... offsets) {
    return acknowledged.stream()
        .filter(each -> Arrays.stream(offsets).noneMatch(offset -> offset == each.offset()))
        .toList();
  }

  List<Fetched> acknowledged() {
    return List.copyOf(acknowledged);
  }

  /** Starts nodes at the same time. */
  void start(int... nodes) {
    Arrays.stream(nodes).mapToObj(cluster::begin).toList().forEach(CompletableFuture::join);
  }

  void sleepMs(long millis) {
    cluster.world().threads().sleep(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  void await(String what, Callable<Boolean> condition) throws Exception {
    for (int waitedMs = 0; !condition.call(); waitedMs += 50) {
      assertThat(waitedMs).as("the wait until %s; %s", what, state()).isLessThan(LIMIT_MS);
      sleepMs(50);
    }
  }

  void awaitInSync() throws Exception {
    await("all replicas are in sync", () -> hasLeader() && state().isr().containsAll(replicas));
  }

  boolean hasLeader() {
    return state().leader() != PartitionImage.NO_LEADER;
  }

  /** Whether a leader responds to a fetch without an error. */
  boolean isServed() {
    int leader = state().leader();
    try {
      return leader != PartitionImage.NO_LEADER && read(leader).error() == Errors.NONE;
    } catch (IOException e) {
      // The metadata still names a leader whose machine is down.
      return false;
    }
  }

  Errors electUncleanly() throws IOException {
    try (TestClient client = cluster.client(cluster.controller())) {
      return Requests.electUncleanly(client, "t");
    }
  }

  /** Makes the next record the first one of a new segment. */
  void roll() {
    timestampMs += SEGMENT_MS + 1;
  }

  /** Writes some segments with the same number of records. */
  void writeSegments(int segments, int recordsEach) throws Exception {
    for (int i = 0; i < segments; i++) {
      roll();
      write(recordsEach);
    }
  }

  void write(int records) throws Exception {
    await("the partition is served", this::isServed);
    for (int i = 0; i < records; i++) {
      write("record " + writtenCount++, VALUE_BYTES);
    }
  }

  /** Fails unless the record is acknowledged, at a higher offset than all earlier ones. */
  long write(String key, int valueBytes) throws IOException {
    SimpleRecord record = new SimpleRecord(timestampMs, key.getBytes(UTF_8), new byte[valueBytes]);
    MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, record);
    try (TestClient client = cluster.client(state().leader())) {
      var response = Requests.produce(client, topic, 0, -1, batch);
      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
      assertThat(acknowledged)
          .as("the records before the one at offset %s", response.baseOffset())
          .allMatch(each -> each.offset() < response.baseOffset());
      acknowledged.add(new Fetched(response.baseOffset(), key));
      return response.baseOffset();
    }
  }

  /** Reads a leader's or a follower's whole log. Aborted transactions need their own producers. */
  Read read(int node) throws IOException {
    List<Fetched> records = new ArrayList<>();
    List<Long> corruptOffsets = new ArrayList<>();
    try (TestClient client = cluster.client(node)) {
      long offset = 0;
      while (true) {
        PartitionData part = fetch(client, offset);
        Errors error = Errors.forCode(part.errorCode());
        if (error == Errors.CORRUPT_MESSAGE) {
          corruptOffsets.add(offset++);
        } else if (error != Errors.NONE || part.records().sizeInBytes() == 0) {
          return new Read(records, corruptOffsets, error);
        } else {
          offset = addCommitted(part, records);
        }
      }
    }
  }

  /** Returns the offset after the last batch. */
  private static long addCommitted(PartitionData part, List<Fetched> records) {
    long nextOffset = 0;
    for (RecordBatch batch : ((Records) part.records()).batches()) {
      batch.ensureValid();
      if (!batch.isControlBatch()
          && part.abortedTransactions().stream()
              .noneMatch(aborted -> aborted.producerId() == batch.producerId())) {
        batch.forEach(
            each -> records.add(new Fetched(each.offset(), UTF_8.decode(each.key()).toString())));
      }
      nextOffset = batch.nextOffset();
    }
    return nextOffset;
  }

  private PartitionData fetch(TestClient client, long offset) throws IOException {
    FetchPartition from = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(8 << 20);
    FetchRequestData request =
        new FetchRequestData()
            .setIsolationLevel((byte) 1)
            .setSessionEpoch(-1)
            .setTopics(List.of(new FetchTopic().setTopicId(topic).setPartitions(List.of(from))));
    return client
        .call(ApiKeys.FETCH, 17, request, FetchResponseData.class)
        .responses()
        .getFirst()
        .partitions()
        .getFirst();
  }

  /** Waits until a node serves exactly these records without an error. */
  void awaitServes(int node, List<Fetched> records) throws Exception {
    Read expected = new Read(records, List.of(), Errors.NONE);
    for (int waitedMs = 0; waitedMs < LIMIT_MS && !read(node).equals(expected); waitedMs += 200) {
      sleepMs(200);
    }
    assertThat(read(node)).as("a read from node %s; %s", node, state()).isEqualTo(expected);
  }

  /** Checks that every replica gets in sync with these records, and that none reports a loss. */
  void checkAllServe(List<Fetched> records) throws Exception {
    // The first read can make a replica find its damage.
    for (int node : replicas) {
      awaitServes(node, records);
    }
    awaitInSync();
    for (int node : replicas) {
      awaitServes(node, records);
      assertThat(lossMarkers(node)).as("the losses of node %s", node).isEmpty();
    }
  }

  /** Checks that no replica has lost an acknowledged record, also after a further write. */
  void checkNothingIsLost() throws Exception {
    checkAllServe(acknowledged());
    write(1);
    checkAllServe(acknowledged());
  }

  List<Path> lossMarkers(int node) throws IOException {
    return FileDamage.lossMarkers(disk(node));
  }

  /** Accepts the partition's loss on a node, as {@code cluster accept-loss} does. */
  void acceptLoss(int node) throws IOException {
    AcceptLossRequest request =
        new AcceptLossRequest(
            "t", List.of(0), OptionalLong.of(cluster.world().clock().wallTimeMillis()));
    try (TestClient client = cluster.client(node)) {
      DescribeClusterResponseData response =
          client.call(
              ApiKeys.DESCRIBE_CLUSTER,
              2,
              OperationFields.toDescribeClusterRequest(request),
              DescribeClusterResponseData.class);
      assertThat(OperationFields.response(response, request).orElseThrow().partitions())
          .containsExactly(0);
    }
  }

  /** Flips a bit near the end of the batch at an offset, where only the checksum shows it. */
  void flipBit(int node, long offset) throws IOException {
    Batch batch = batchAt(node, offset);
    disk(node).corrupt(batch.segment(), batch.position() + batch.sizeBytes() - 3L, 1);
  }

  /** Deletes the segment that has an offset, and leaves its indexes. */
  void deleteSegment(int node, long offset) throws IOException {
    disk(node).delete(batchAt(node, offset).segment());
    disk(node).fsyncDirectory(FOLDER);
  }

  /** Ends the last segment so many bytes after the beginning of the batch at an offset. */
  void truncate(int node, long offset, int keptBytes) throws IOException {
    Batch batch = batchAt(node, offset);
    try (DiskFile file = disk(node).openForAppend(batch.segment())) {
      file.truncate((long) batch.position() + keptBytes);
      file.fsync();
    }
  }

  /**
   * Appends two batches that were never acknowledged, the first of them unreadable. A power loss
   * leaves that if the disk has written the later pages first.
   */
  void tearEnd(int node) throws IOException {
    long lastOffset = acknowledged.getLast().offset();
    Batch last = batchAt(node, lastOffset);
    byte[] content = disk(node).content(last.segment());
    try (DiskFile file = disk(node).openForAppend(last.segment())) {
      for (long offset : List.of(lastOffset + 1, lastOffset + 2)) {
        byte[] copy = Arrays.copyOfRange(content, last.position(), content.length);
        file.append(ByteBuffer.wrap(copy).putLong(0, offset));
      }
      file.fsync();
    }
    flipBit(node, lastOffset + 1);
  }

  private Batch batchAt(int node, long offset) throws IOException {
    for (Map.Entry<Path, byte[]> file : FileDamage.read(disk(node), FOLDER).entrySet()) {
      ByteBuffer bytes = ByteBuffer.wrap(file.getValue());
      int position = 0;
      while (file.getKey().toString().endsWith(".log") && position < bytes.limit()) {
        int sizeBytes = BATCH_PREFIX_BYTES + bytes.getInt(position + Long.BYTES);
        if (bytes.getLong(position) == offset) {
          return new Batch(file.getKey(), position, sizeBytes);
        }
        position += sizeBytes;
      }
    }
    throw new AssertionError("Node %s has no batch at offset %s".formatted(node, offset));
  }
}
