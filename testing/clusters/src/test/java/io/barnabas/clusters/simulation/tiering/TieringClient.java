package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.PARTITION;
import static io.barnabas.clusters.simulation.tiering.TieringCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.LeaderRequests;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.PartitionContent;
import io.barnabas.metadata.TopicImage;
import io.barnabas.reports.Query;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.reports.tiering.RestoreReport;
import io.barnabas.tiering.state.SegmentSettings;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** The requests of operators and consumers to a {@link TieringCluster}. */
final class TieringClient {
  private final ClusterRun run;
  private final Client client;
  private final Operator operator;

  /** A partition's records by offset, without transaction markers. */
  record Content(long start, long end, long sizeBytes, NavigableMap<Long, String> values) {}

  TieringClient(ClusterRun run, String name) {
    this.run = run;
    client = new Client(run, name);
    operator = new Operator(run, client);
  }

  Client raw() {
    return client;
  }

  <T extends ApiMessage> Optional<T> ask(int node, ApiMessage request, Class<T> response) {
    return operator.ask(node, request, response);
  }

  <T extends ApiMessage> Optional<T> ask(ApiMessage request, Class<T> response) {
    return ask(client.anyNode(), request, response);
  }

  <R> R query(int node, Query<R> query) {
    var request = OperationFields.toDescribeClusterRequest(query);
    return run.awaitResult(
        "a report",
        () ->
            ask(node, request, DescribeClusterResponseData.class)
                .flatMap(response -> OperationFields.response(response, query)));
  }

  void create(String name, List<Integer> replicas, Map<String, String> settings) {
    create(name, 1, replicas, settings);
  }

  void create(String name, int partitions, List<Integer> replicas, Map<String, String> settings) {
    var topic =
        new CreatableTopic().setName(name).setNumPartitions(-1).setReplicationFactor((short) -1);
    for (int i = 0; i < partitions; i++) {
      topic
          .assignments()
          .add(new CreatableReplicaAssignment().setPartitionIndex(i).setBrokerIds(replicas));
    }
    settings.forEach((key, value) ->
        topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    var request = new CreateTopicsRequestData().setTimeoutMs(Client.TIMEOUT_MS);
    request.topics().add(topic);
    run.await(
        "the topic exists",
        () -> ask(request, ApiMessage.class).isPresent() && run.leader(name, 0).isPresent());
  }

  void deleteTopic() {
    operator.awaitDeletion(topic());
  }

  private TopicImage topic() {
    return run.nodes().newest().topicByName(TOPIC).orElseThrow();
  }

  void configure(Map<String, String> settings) {
    configure(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), settings);
  }

  void configure(ConfigResource of, Map<String, String> settings) {
    run.await("the settings change", () -> operator.configure(of, settings));
  }

  void switchOff() {
    configure(TieringFeature.OFF);
  }

  /** Asks for other replicas, and for the first of them as the leader. */
  void move(List<Integer> replicas) {
    operator.reassign(PARTITION, replicas);
    operator.elect(ElectionType.PREFERRED, TOPIC);
  }

  /** Sends one record of this size. Returns whether it was acknowledged. */
  boolean writeOnce(int bytes) {
    var record = new SimpleRecord(client.machine().clock().wallTimeMillis(), new byte[bytes]);
    return LeaderRequests.produce(
            run, client, PARTITION, MemoryRecords.withRecords(Compression.NONE, record))
        .isPresent();
  }

  /** Returns whether the deletion is confirmed. */
  boolean deleteRecords(long offset) {
    return operator.trim(topic(), 0, offset);
  }

  void beginRestore(String source, boolean adopts) {
    configure(
        SegmentSettings.CLUSTER,
        Map.of(RestoreQuery.FROM, source, RestoreQuery.ADOPT, "" + adopts));
  }

  RestoreReport.Outcome awaitRestore() {
    run.await(
        "the restore ends", () -> SegmentSettings.restoreSource(run.nodes().newest()).isEmpty());
    return run.awaitResult(
        "its outcome", () -> query(client.anyNode(), new RestoreQuery()).outcome());
  }

  RestoreReport.Outcome restore(String source, boolean adopts) {
    beginRestore(source, adopts);
    return awaitRestore();
  }

  Optional<Long> logStart() {
    return PartitionContent.logStart(run, client, TOPIC, 0);
  }

  Optional<FetchResponseData.PartitionData> fetch(long offset) {
    return fetch(offset, IsolationLevel.READ_UNCOMMITTED);
  }

  Optional<FetchResponseData.PartitionData> fetch(long offset, IsolationLevel isolation) {
    return LeaderRequests.fetch(run, client, PARTITION, offset, isolation);
  }

  /** The whole batches from an offset on, if the leader serves them now. */
  Optional<Content> read(long offset) {
    return fetch(offset)
        .filter(response -> response.errorCode() == 0)
        .map(response -> content(offset, (Records) response.records()));
  }

  private static Content content(long offset, Records records) {
    NavigableMap<Long, String> values = new TreeMap<>();
    long next = offset;
    for (RecordBatch batch : records.batches()) {
      batch.ensureValid();
      assertThat(next)
          .as("lost records in a gap")
          .isBetween(batch.baseOffset(), batch.lastOffset());
      if (!batch.isControlBatch()) {
        batch.forEach(record -> values.put(record.offset(), Utils.utf8(record.value())));
      }
      next = batch.nextOffset();
    }
    return new Content(offset, next, records.sizeInBytes(), values);
  }

  /** Reads from the log start to the high watermark. */
  Content readAll() {
    return run.awaitResult(
        "no lost records: all can be read", () -> logStart().flatMap(this::readFrom));
  }

  private Optional<Content> readFrom(long start) {
    NavigableMap<Long, String> values = new TreeMap<>();
    long sizeBytes = 0;
    for (long next = start; ; ) {
      var response = fetch(next).filter(each -> each.errorCode() == 0);
      if (response.isEmpty()) {
        return Optional.empty();
      }
      Content some = content(next, (Records) response.get().records());
      values.putAll(some.values());
      sizeBytes += some.sizeBytes();
      next = some.end();
      if (next >= response.get().highWatermark()) {
        return Optional.of(new Content(start, next, sizeBytes, values));
      }
      if (some.sizeBytes() == 0) {
        return Optional.empty();
      }
    }
  }
}
