package io.barnabas.clusters.simulation.schemas;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Faults;
import io.barnabas.clusters.simulation.HealedClusterChecks;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.schemas.SchemaIds.Kept;
import io.barnabas.schemas.topic.SchemasTopic;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Every node has the schema registry, whose topic is compacted all the time. An ID never changes
 * its schema, an acknowledged version is never "not found" or refused by a topic's check, and all
 * nodes end with the same schemas.
 */
public final class RegistryFeature implements SimulatedFeature {
  public static final String NAME = "schemas";

  /** Refuses the values that name no schema of its subject. */
  static final String CHECKED = "checked";

  private static final String TOPIC = SchemasTopic.NAME;
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

  /** Tombstones stay: each replica would remove them in its own time, and none at rest. */
  private static final Map<String, String> COMPACTED_SOON =
      Map.of("segment.ms", "300", "min.cleanable.dirty.ratio", "0");

  private final Simulation run;
  private final Nodes nodes;
  private final SchemaIds ids = new SchemaIds();
  private final List<Serializer> serializers;

  public RegistryFeature(Simulation run) {
    this.run = run;
    nodes = run.nodes();
    nodes.set("schema.registry.listener", "http://:8081");
    nodes.set("log.cleaner.backoff.ms", "100");
    run.expectCompaction(TOPIC);
    serializers =
        List.of(new Serializer(run, ids, "serializer1"), new Serializer(run, ids, "serializer2"));
  }

  /** One that the operator deletes. */
  static String passingSubject(Simulation run) {
    return "passing" + run.below(2);
  }

  @Override
  public void prepare() {
    run.await("the registry creates its topic", this::writeLevel);
    run.await("its topic is set up", () -> run.operator().configure(TOPIC, COMPACTED_SOON));
    run.await(
        "there is a checked topic",
        () ->
            !run.partitions(CHECKED).isEmpty()
                || run.operator()
                    .create(CHECKED, 1, 3, Map.of("value.schema.validation", "refuse")));
    run.addTopic(TOPIC);
    run.addTopic(CHECKED);
  }

  private boolean writeLevel() {
    return registry().demand("PUT", "/config", "{\"compatibility\":\"NONE\"}").isPresent();
  }

  private RegistryClient registry() {
    return RegistryClient.patient(run.operator().client());
  }

  @Override
  public void start() {
    serializers.forEach(each -> run.startClient(each.name(), each));
  }

  @Override
  public List<Action> actions() {
    return List.of(
        Action.ofOperator("delete a subject", 50, operator -> delete(operator, "")),
        Action.ofOperator("delete a version", 40, operator -> delete(operator, "/versions/latest")),
        Action.ofOperator("delete the registry's topic", 15, this::isDeletionRefused),
        Action.fault("crash the registry's leader", 40, this::crashLeader));
  }

  private boolean delete(Operator operator, String rest) {
    return RegistryClient.of(operator).delete("/subjects/" + passingSubject(run) + rest);
  }

  private boolean isDeletionRefused(Operator operator) {
    var request =
        new DeleteTopicsRequestData()
            .setTimeoutMs(Client.TIMEOUT_MS)
            .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName(TOPIC)));
    Optional<Errors> error =
        operator
            .ask(request, DeleteTopicsResponseData.class)
            .map(response -> Errors.forCode(response.responses().iterator().next().errorCode()));
    if (error.equals(Optional.of(Errors.NONE))) {
      throw new AssertionError("the registry's topic is deleted");
    }
    return error.equals(Optional.of(Errors.POLICY_VIOLATION));
  }

  /** Just after it has appended a change, which its followers may lack. */
  private boolean crashLeader() {
    long end = run.logEnd(PARTITION).orElse(0);
    for (int ms = 0; ms < 300 && run.logEnd(PARTITION).orElse(0) == end; ms += 2) {
      run.sleep(2);
    }
    run.sleep(run.below(10));
    Optional<Integer> leader = run.leader(TOPIC, 0);
    leader.ifPresent(id -> nodes.crash(id, Faults.anyMode(run)));
    return leader.isPresent();
  }

  @Override
  public Set<String> topicsAtWork() {
    return serializers.stream().flatMap(it -> it.topics().stream()).collect(Collectors.toSet());
  }

  @Override
  public void awaitProgress() {
    run.await(
        "serializers go on",
        () -> serializers.stream().allMatch(it -> it.hasRegisteredSince(run.peaceNanos())));
  }

  @Override
  public void check() {
    run.await("all registries are the same", () -> listings().size() == 1, () -> "" + listings());
    for (Kept version : ids.kept()) {
      run.await("a kept schema is found", () -> ids.confirm(version, registry()));
    }
  }

  /** What the nodes list. A node that does not respond differs from all others. */
  private Set<String> listings() {
    return nodes.ids().stream()
        .map(id ->
            RegistryClient.of(run.operator(), id)
                .demand("GET", "/schemas?deleted=true", "")
                .orElse("no response of node " + id))
        .collect(Collectors.toSet());
  }

  /** The highest ID loses all its records, and each node loads what compaction has left. */
  @Override
  public void conclude() {
    if (!nodes.running().equals(nodes.ids()) || !run.plan().has("reload the schemas", 30)) {
      return;
    }
    registerFresh("last");
    run.await("the last subject is deleted", this::isLastDeleted);
    long end = run.logEnd(PARTITION).orElseThrow();
    nodes.correctClocks();
    // A segment whose first record is from the future does not age, but a small index ends it.
    setIndexBytes(12);
    run.await("its segment has ended", () -> writeLevel() && hasSegmentsFrom(end));
    // Or the cleaner could not merge the segments.
    setIndexBytes(1 << 20);
    run.await("the registry's topic is compacted", () -> isCompactedTo(end));
    nodes.ids().forEach(id -> nodes.crash(id, CrashMode.KEEP_ALL, 0));
    HealedClusterChecks cluster = new HealedClusterChecks(run, () -> {});
    run.await("the cluster is whole after a restart", cluster::isWhole, cluster::toString);
    registerFresh("after");
    check();
    run.count("reloads of compacted schemas", 1);
  }

  private void registerFresh(String subject) {
    String text = ids.fresh();
    ids.note(
        run.awaitResult("a schema is registered", () -> registry().register(subject, text)), text);
  }

  private boolean isLastDeleted() {
    return registry().delete("/subjects/last")
        || registry()
            .send("GET", "/subjects/last/versions?deleted=true", "")
            .filter(response -> response.status() == 404)
            .isPresent();
  }

  private void setIndexBytes(int bytes) {
    run.await(
        "its indexes have another size",
        () -> run.operator().configure(TOPIC, Map.of("segment.index.bytes", "" + bytes)));
  }

  private Stream<ReplicaFiles> files() {
    return run.assigned(PARTITION).stream().map(id -> ReplicaFiles.of(nodes, id, PARTITION));
  }

  private boolean hasSegmentsFrom(long offset) {
    run.sleep(300);
    return files().allMatch(it -> it.lastBaseOffset() >= offset);
  }

  private boolean isCompactedTo(long offset) {
    return files().allMatch(it -> it.compactedEnd() >= offset);
  }
}
