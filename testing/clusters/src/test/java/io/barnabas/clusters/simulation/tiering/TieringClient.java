package io.barnabas.clusters.simulation.tiering;

import static io.barnabas.clusters.simulation.tiering.TieringCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.causes.InjectedFaults;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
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
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;

/** The requests of operators and consumers to a {@link TieringCluster}. */
final class TieringClient {
  private final ClusterRun run;
  private final Client client;

  /** A partition's records by offset, without transaction markers. */
  record Content(long start, long end, long sizeBytes, NavigableMap<Long, String> values) {}

  TieringClient(ClusterRun run, String name) {
    this.run = run;
    client = new Client(run, name);
  }

  Client raw() {
    return client;
  }

  <T extends ApiMessage> Optional<T> ask(int node, ApiMessage request, Class<T> response) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return client.ask(node, api, api.latestVersion(false), request).map(response::cast);
  }

  <T extends ApiMessage> Optional<T> ask(ApiMessage request, Class<T> response) {
    return ask(client.anyNode(), request, response);
  }

  <R> R query(int node, Query<R> query) {
    var request = OperationFields.carrying(query);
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
    settings.forEach(
        (key, value) ->
            topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    var request = new CreateTopicsRequestData().setTimeoutMs(Client.TIMEOUT_MS);
    request.topics().add(topic);
    run.await(
        "the topic exists",
        () -> ask(request, ApiMessage.class).isPresent() && run.leader(name, 0).isPresent());
  }

  void deleteTopic() {
    var request =
        new DeleteTopicsRequestData()
            .setTimeoutMs(Client.TIMEOUT_MS)
            .setTopics(List.of(new DeleteTopicState().setName(TOPIC)));
    run.await(
        "the topic is deleted",
        () -> ask(request, ApiMessage.class).isPresent() && run.partition(TOPIC, 0).isEmpty());
  }

  void configure(Map<String, String> settings) {
    configure(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), settings);
  }

  void configure(ConfigResource of, Map<String, String> settings) {
    run.nodes().injected(Fault.CONFIG_CHANGE, InjectedFaults.OPERATOR);
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(of.type().id())
            .setResourceName(of.name());
    new TreeMap<>(settings)
        .forEach(
            (name, value) ->
                resource
                    .configs()
                    .add(
                        new IncrementalAlterConfigsRequestData.AlterableConfig()
                            .setName(name)
                            .setValue(value)));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    run.await(
        "the settings change",
        () ->
            ask(request, IncrementalAlterConfigsResponseData.class)
                .filter(response -> response.responses().getFirst().errorCode() == 0)
                .isPresent());
  }

  void switchOff() {
    configure(Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
  }

  /** Asks for other replicas, and for the first of them as the leader. */
  void move(List<Integer> replicas) {
    run.nodes().injected(Fault.REASSIGNMENT, InjectedFaults.OPERATOR);
    var topic =
        new ReassignableTopic()
            .setName(TOPIC)
            .setPartitions(List.of(new ReassignablePartition().setReplicas(replicas)));
    var _ =
        ask(
            new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic)),
            ApiMessage.class);
    new Operator(run, client).elect(ElectionType.PREFERRED, TOPIC);
  }

  /** Sends one record of this size. Returns whether it was acknowledged. */
  boolean writeOnce(int bytes) {
    var topic = new TopicProduceData().setTopicId(topicId());
    var record = new SimpleRecord(client.machine().clock().wallTimeMillis(), new byte[bytes]);
    topic
        .partitionData()
        .add(
            new PartitionProduceData()
                .setRecords(MemoryRecords.withRecords(Compression.NONE, record)));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(Client.TIMEOUT_MS);
    request.topicData().add(topic);
    return run.askLeader(client, TOPIC, 0, request, ProduceResponseData.class)
        .filter(
            response ->
                response.responses().iterator().next().partitionResponses().getFirst().errorCode()
                    == 0)
        .isPresent();
  }

  /** Returns whether the deletion is confirmed. */
  boolean deleteRecords(long offset) {
    var topic =
        new DeleteRecordsTopic()
            .setName(TOPIC)
            .setPartitions(List.of(new DeleteRecordsPartition().setOffset(offset)));
    var request =
        new DeleteRecordsRequestData().setTimeoutMs(Client.TIMEOUT_MS).setTopics(List.of(topic));
    return run.askLeader(client, TOPIC, 0, request, DeleteRecordsResponseData.class)
        .filter(response -> response.topics().find(TOPIC).partitions().find(0).errorCode() == 0)
        .isPresent();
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

  private Uuid topicId() {
    return run.nodes().newest().topicIds().getOrDefault(TOPIC, Uuid.ONE_UUID);
  }

  Optional<Long> logStart() {
    var topic = new ListOffsetsRequestData.ListOffsetsTopic().setName(TOPIC);
    topic
        .partitions()
        .add(
            new ListOffsetsRequestData.ListOffsetsPartition()
                .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP));
    var request = new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic));
    return run.askLeader(client, TOPIC, 0, request, ListOffsetsResponseData.class)
        .map(response -> response.topics().getFirst().partitions().getFirst())
        .filter(result -> result.errorCode() == 0)
        .map(result -> result.offset());
  }

  Optional<FetchResponseData.PartitionData> fetch(long offset) {
    return fetch(offset, IsolationLevel.READ_UNCOMMITTED);
  }

  Optional<FetchResponseData.PartitionData> fetch(long offset, IsolationLevel isolation) {
    var topic =
        new FetchTopic()
            .setTopicId(topicId())
            .setPartitions(
                List.of(new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 18)));
    var request =
        new FetchRequestData()
            .setMaxWaitMs(100)
            .setMinBytes(1)
            .setIsolationLevel(isolation.id())
            .setTopics(List.of(topic));
    return run.askLeader(client, TOPIC, 0, request, FetchResponseData.class)
        .map(response -> response.responses().getFirst().partitions().getFirst());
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
