package io.barnabas.clusters.simulation.operator;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.SharedTopic;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.disks.Damage;
import io.barnabas.replica.Replica;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;

/** What the operator does to topics and their replicas. */
public final class TopicActions implements SimulatedFeature {
  private static final int MOST_PARTITIONS = 4;

  private final Simulation run;

  public TopicActions(Simulation run) {
    this.run = run;
  }

  @Override
  public List<Action> actions() {
    return List.of(
        Action.ofOperator("reassign", 25, Operator::reassign),
        Action.ofOperator("elect preferred leaders", 10, this::electPreferred),
        Action.ofOperator("change min.insync.replicas", 10, this::changeMinInSync),
        Action.ofOperator("change other settings", 8, this::changeOtherSettings),
        Action.ofOperator("add a partition", 10, this::addPartition),
        Action.ofOperator("recreate a topic", 12, this::recreate),
        Action.ofOperator("trim", 15, this::trim).following("damage"));
  }

  private boolean electPreferred(Operator operator) {
    String topic = run.anyOf(run.topics());
    // Only other faults take leaderships from the preferred replicas.
    run.awaitBriefly(1_000, () -> run.partitions(topic).stream().anyMatch(this::isLedByOther));
    return operator.elect(ElectionType.PREFERRED, topic);
  }

  private boolean isLedByOther(TopicPartition partition) {
    return run.partition(partition)
        .filter(state -> state.leader() != state.replicas().getFirst())
        .filter(state -> state.isr().contains(state.replicas().getFirst()))
        .isPresent();
  }

  private boolean changeMinInSync(Operator operator) {
    String topic = run.anyOf(run.topics());
    // With one replica in sync, damage to that one would be allowed to lose records.
    boolean needsTwo = run.has(Damage.NAME) && topic.equals(SharedTopic.MAIN);
    int count = needsTwo ? 2 + run.below(2) : 1 + run.below(2);
    return operator.configure(topic, Map.of("min.insync.replicas", Integer.toString(count)));
  }

  private boolean changeOtherSettings(Operator operator) {
    String topic = run.anyOf(run.shared()).name();
    ConfigResource cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
    return switch (run.below(4)) {
      case 0 -> operator.configure(topic, Map.of("segment.ms", "" + (200 + run.below(300))));
      case 1 ->
          operator.configure(topic, Map.of("index.interval.bytes", "" + (256 << run.below(3))));
      case 2 ->
          operator.configure(cluster, Map.of("message.max.bytes", "" + (500_000 << run.below(3))));
      default ->
          operator.configure(cluster, Map.of("num.replica.fetchers", "" + (1 + run.below(3))));
    };
  }

  private boolean addPartition(Operator operator) {
    String topic = run.below(3) == 0 ? SharedTopic.RECREATED : SharedTopic.MAIN;
    int count = Math.min(run.partitions(topic).size() + 1, MOST_PARTITIONS);
    var request = new CreatePartitionsRequestData().setTimeoutMs(Client.TIMEOUT_MS);
    request
        .topics()
        .add(new CreatePartitionsTopic().setName(topic).setCount(count).setAssignments(null));
    return operator
        .ask(request, CreatePartitionsResponseData.class)
        .filter(response -> response.results().getFirst().errorCode() == 0)
        .isPresent();
  }

  private boolean recreate(Operator operator) {
    SharedTopic topic = run.shared(SharedTopic.RECREATED);
    boolean isDeleted =
        run.nodes().newest().topicByName(topic.name()).filter(operator::delete).isPresent();
    run.sleep(run.below(3) == 0 ? run.below(600) : 0);
    return operator.create(topic) && isDeleted;
  }

  /** Deletes some of the records that the whole ISR has, of a topic that there is one of. */
  private boolean trim(Operator operator) {
    String name = run.below(2) == 0 ? SharedTopic.MAIN : SharedTopic.SPARSE;
    TopicPartition partition =
        new TopicPartition(name, name.equals(SharedTopic.MAIN) ? run.below(2) : 0);
    long end =
        run.nodes().running().stream()
            .flatMap(id -> run.nodes().parts(id).replicas().get(partition).stream())
            .mapToLong(Replica::highWatermark)
            .max()
            .orElse(0);
    return end > 0
        && run.nodes()
            .newest()
            .topicByName(name)
            .filter(topic -> operator.trim(topic, partition.partition(), 1 + run.below((int) end)))
            .isPresent();
  }
}
