package io.barnabas.clusters.simulation.disks;

import io.barnabas.clusters.simulation.Action;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.SimulatedFeature;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.world.simulated.DiskOperation;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;

/** Each node has a second disk, which may fail without the node. Replicas move between the two. */
public final class Jbod implements SimulatedFeature {
  public static final String NAME = "JBOD";

  private final Simulation run;

  public Jbod(Simulation run) {
    this.run = run;
    Nodes.TWO_DIRECTORIES.forEach(run.nodes()::set);
  }

  @Override
  public List<Action> actions() {
    return List.of(
        Action.ofOperator("move to another disk", 50, this::move)
            .following(Damage.NAME, "balancer"),
        Action.fault("the second disk fails", 30, this::fail).following("balancer"));
  }

  private boolean move(Operator operator) {
    return run.somePartition().filter(partition -> move(operator, partition)).isPresent();
  }

  private boolean move(Operator operator, TopicPartition partition) {
    int node = run.anyOf(run.assigned(partition));
    String target = isOnSecond(node, partition) ? Nodes.DATA : Nodes.MORE_DATA;
    if (run.hasSlowFsyncs()) {
      // The end of a move takes more of these than replica.lag.time.max.ms has time for.
      run.nodes().injected(Fault.SLOW_DISK, node);
    }
    run.nodes().injected(Fault.DISK_MOVE, node);
    run.tell("moves %s to %s of node %s".formatted(partition, target, node));
    var directory = new AlterReplicaLogDir().setPath(target);
    directory
        .topics()
        .add(
            new AlterReplicaLogDirTopic()
                .setName(partition.topic())
                .setPartitions(List.of(partition.partition())));
    var request = new AlterReplicaLogDirsRequestData();
    request.dirs().add(directory);
    return operator
        .ask(node, request, AlterReplicaLogDirsResponseData.class)
        .filter(response -> response.results().getFirst().partitions().getFirst().errorCode() == 0)
        .isPresent();
  }

  private boolean fail() {
    int node = run.nodes().faults().withBadDisk(run.anyOf(run.nodes().ids()));
    run.nodes().injected(Fault.DISK_ERROR, node);
    for (DiskOperation operation : List.of(DiskOperation.APPEND, DiskOperation.FSYNC)) {
      run.nodes().on(node).disk().failAlways(operation, path -> path.startsWith(Nodes.MORE_DATA));
    }
    return true;
  }

  private boolean isOnSecond(int node, TopicPartition partition) {
    return ReplicaFiles.of(run.nodes(), node, partition).folder().startsWith(Nodes.MORE_DATA);
  }

  @Override
  public Set<String> topicsAtWork() {
    return run.topics().stream()
        .flatMap(topic -> run.partitions(topic).stream())
        .filter(it -> run.assigned(it).stream().anyMatch(node -> isOnSecond(node, it)))
        .map(TopicPartition::topic)
        .collect(Collectors.toSet());
  }
}
