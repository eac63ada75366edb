package io.barnabas.clusters.simulation;

import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.History.Trim;
import io.barnabas.clusters.simulation.History.Trimmed;
import io.barnabas.clusters.simulation.causes.InjectedFaults;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** The requests of a cluster's operator. Each is sent once, and says whether it was confirmed. */
public final class Operator {
  /** Ends an action that the operator leaves half-way. */
  static final class GaveUp extends RuntimeException {}

  private final ClusterRun run;
  private final Client client;
  private final IntSupplier contact;
  private int requestsLeft;

  public Operator(ClusterRun run, Client client) {
    this(run, client, Integer.MAX_VALUE);
  }

  /** Does not wait for the response to the last request. */
  Operator(ClusterRun run, Client client, int mostRequests) {
    this(run, client, mostRequests, client::anyNode);
  }

  private Operator(ClusterRun run, Client client, int mostRequests, IntSupplier contact) {
    this.run = run;
    this.contact = contact;
    this.client = client;
    requestsLeft = mostRequests;
  }

  /** Asks the active controller's node if it can, because a node with late metadata is slow. */
  public static Operator atController(ClusterRun run, Client client) {
    IntSupplier contact =
        () ->
            run.nodes().quorum().leader().stream()
                .filter(run.nodes().ids()::contains)
                .findFirst()
                .orElseGet(client::anyNode);
    return new Operator(run, client, Integer.MAX_VALUE, contact);
  }

  public Client client() {
    return client;
  }

  /** Empty if there was no response. */
  public <T extends ApiMessage> Optional<T> ask(ApiMessage request, Class<T> response) {
    return ask(contact.getAsInt(), request, response);
  }

  public <T extends ApiMessage> Optional<T> ask(int node, ApiMessage request, Class<T> response) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    CompletableFuture<ApiMessage> sent = client.send(node, api, api.latestVersion(false), request);
    if (--requestsLeft == 0) {
      client.sleep(client.below(20));
      throw new GaveUp();
    }
    return Client.await(sent).map(response::cast);
  }

  // --- topics

  public boolean create(SharedTopic topic) {
    return create(topic.name(), topic.partitions(), topic.replicas(), topic.settings());
  }

  public boolean create(String name, int partitions, int replicas, Map<String, String> settings) {
    var topic =
        new CreatableTopic()
            .setName(name)
            .setNumPartitions(partitions)
            .setReplicationFactor((short) replicas);
    new TreeMap<>(settings)
        .forEach((key, value) ->
            topic.configs().add(new CreatableTopicConfig().setName(key).setValue(value)));
    var request = new CreateTopicsRequestData().setTimeoutMs(Client.TIMEOUT_MS);
    request.topics().add(topic);
    return ask(request, CreateTopicsResponseData.class)
        .filter(response -> response.topics().find(name).errorCode() == 0)
        .isPresent();
  }

  public boolean delete(TopicImage topic) {
    run.history().mayDelete(topic.id());
    var request =
        new DeleteTopicsRequestData()
            .setTimeoutMs(Client.TIMEOUT_MS)
            .setTopics(List.of(new DeleteTopicState().setTopicId(topic.id()).setName(null)));
    return ask(request, DeleteTopicsResponseData.class)
        .filter(response -> response.responses().iterator().next().errorCode() == 0)
        .isPresent();
  }

  /** Only for a cluster without faults. */
  public void awaitDeletion(TopicImage topic) {
    BooleanSupplier isGone = () -> run.nodes().newest().topicById(topic.id()).isEmpty();
    run.await(
        "a topic is deleted",
        () -> isGone.getAsBoolean() || (delete(topic) && isGone.getAsBoolean()));
  }

  public boolean configure(String topic, Map<String, String> settings) {
    return configure(new ConfigResource(ConfigResource.Type.TOPIC, topic), settings);
  }

  public boolean configure(ConfigResource of, Map<String, String> settings) {
    run.nodes().injected(Fault.CONFIG_CHANGE, InjectedFaults.OPERATOR);
    Map<String, String> sorted = new TreeMap<>(settings);
    run.tell("sets %s for %s %s".formatted(sorted, of.type(), of.name()));
    var resource =
        new AlterConfigsResource().setResourceType(of.type().id()).setResourceName(of.name());
    sorted.forEach((name, value) ->
        resource.configs().add(new AlterableConfig().setName(name).setValue(value)));
    var request = new IncrementalAlterConfigsRequestData();
    request.resources().add(resource);
    return ask(request, IncrementalAlterConfigsResponseData.class)
        .filter(response -> response.responses().getFirst().errorCode() == 0)
        .isPresent();
  }

  /** Deletes the records below an offset. */
  public boolean trim(TopicImage topic, int number, long offset) {
    Part part = new Part(topic.id(), number);
    Optional<Integer> leader = run.leader(topic.name(), number);
    if (leader.isEmpty()) {
      return false;
    }
    run.history().add(new Trim(part, offset));
    run.tell("trims %s-%s to %s".formatted(topic.name(), number, offset));
    var wanted = new DeleteRecordsTopic().setName(topic.name());
    wanted
        .partitions()
        .add(new DeleteRecordsPartition().setPartitionIndex(number).setOffset(offset));
    var request =
        new DeleteRecordsRequestData().setTimeoutMs(Client.TIMEOUT_MS).setTopics(List.of(wanted));
    Optional<Long> start =
        ask(leader.get(), request, DeleteRecordsResponseData.class)
            .map(response -> response.topics().find(topic.name()).partitions().find(number))
            .filter(result -> result.errorCode() == 0)
            .map(result -> result.lowWatermark());
    start.ifPresent(low ->
        run.history()
            .add(new Trimmed(part, low, run.newestEpoch(topic.id(), number), client.now())));
    return start.isPresent();
  }

  // --- replicas and leaders

  /** Moves any partition to other nodes, in another order, perhaps to fewer. Or cancels that. */
  public boolean reassign() {
    return run.somePartition().filter(this::reassignAnywhere).isPresent();
  }

  private boolean reassignAnywhere(TopicPartition partition) {
    List<Integer> all = new ArrayList<>(run.nodes().ids());
    List<Integer> replicas = new ArrayList<>();
    int count = Math.min(client.below(4) == 0 ? 2 : 3, all.size());
    while (replicas.size() < count) {
      replicas.add(all.remove(/* index */ client.below(all.size())));
    }
    boolean cancels =
        run.partition(partition).filter(PartitionImage::isReassigning).isPresent()
            && client.below(2) == 0;
    return reassign(partition, cancels ? null : replicas);
  }

  /** Without replicas it cancels the reassignment. */
  public boolean reassign(TopicPartition partition, @Nullable List<Integer> replicas) {
    if (replicas != null) {
      if (revivesOldFiles(partition, replicas)) {
        return false;
      }
      run.history().mayPlace(partition, replicas);
    }
    run.nodes()
        .injected(
            replicas == null ? Fault.CANCELLATION : Fault.REASSIGNMENT, InjectedFaults.OPERATOR);
    run.tell("reassigns %s to %s".formatted(partition, replicas));
    var topic = new ReassignableTopic().setName(partition.topic());
    topic
        .partitions()
        .add(
            new ReassignablePartition()
                .setPartitionIndex(partition.partition())
                .setReplicas(replicas));
    var request =
        new AlterPartitionReassignmentsRequestData()
            .setTimeoutMs(Client.TIMEOUT_MS)
            .setTopics(List.of(topic));
    return ask(request, AlterPartitionReassignmentsResponseData.class)
        .filter(response -> response.errorCode() == 0)
        .filter(
            response -> response.responses().getFirst().partitions().getFirst().errorCode() == 0)
        .isPresent();
  }

  /**
   * Whether a compacted partition would return to a node that still has its files from before. No
   * tombstone has waited for these; docs/developing/transactions.md tells operators to avoid that.
   */
  private boolean revivesOldFiles(TopicPartition partition, List<Integer> replicas) {
    return run.isCompacted(partition.topic())
        && replicas.stream()
            .anyMatch(id ->
                !run.assigned(partition).contains(id)
                    && ReplicaFiles.of(run.nodes(), id, partition).exists());
  }

  /** Makes a replica the preferred one, and asks for its election. */
  public void makeLeader(TopicPartition partition, int node) {
    run.partition(partition)
        .filter(state -> state.replicas().contains(node) && !state.isReassigning())
        .ifPresent(state ->
            reassign(
                partition,
                Stream.concat(Stream.of(node), state.replicas().stream()).distinct().toList()));
    elect(ElectionType.PREFERRED, partition.topic());
  }

  /** Returns whether a partition of the topic got another leader. */
  public boolean elect(ElectionType type, String topic) {
    if (type == ElectionType.PREFERRED) {
      run.nodes().injected(Fault.PREFERRED_ELECTION, InjectedFaults.OPERATOR);
    } else {
      run.nodes().faults().addUncleanElection(topic);
    }
    var request =
        new ElectLeadersRequestData().setElectionType(type.value).setTimeoutMs(Client.TIMEOUT_MS);
    List<Integer> numbers = run.partitions(topic).stream().map(TopicPartition::partition).toList();
    request.topicPartitions().add(new TopicPartitions().setTopic(topic).setPartitions(numbers));
    return ask(request, ElectLeadersResponseData.class).stream()
        .flatMap(response -> response.replicaElectionResults().stream())
        .flatMap(result -> result.partitionResult().stream())
        .anyMatch(result -> result.errorCode() == 0);
  }
}
