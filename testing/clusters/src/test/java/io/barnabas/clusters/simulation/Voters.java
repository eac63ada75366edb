package io.barnabas.clusters.simulation;

import io.barnabas.clusters.fixtures.SimulatedCluster;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterRequestData.Listener;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Takes votes from nodes and gives them back, while they go on as brokers. */
public final class Voters {
  private final ClusterRun run;

  private final Set<Integer> withoutVote = new HashSet<>();

  /** A removal that a fault has held up can take effect after a later addition was confirmed. */
  private final Set<Integer> everRemoved = new HashSet<>();

  public Voters(ClusterRun run) {
    this.run = run;
  }

  /** One node's vote; at least two keep theirs. */
  public boolean change(Operator operator) {
    int node = run.anyOf(run.nodes().voters());
    if (withoutVote.contains(node)) {
      return add(operator, node);
    } else if (withoutVote.size() + 2 < run.nodes().voters().size()) {
      return remove(operator, node);
    }
    return withoutVote.stream().findFirst().filter(id -> add(operator, id)).isPresent();
  }

  /** Gives back all votes that were ever taken. Only for a cluster without faults. */
  public void restore(Operator operator) {
    withoutVote.addAll(everRemoved);
    run.await(
        "all voters are back",
        () -> {
          List.copyOf(withoutVote).forEach(node -> add(operator, node));
          return withoutVote.isEmpty();
        });
  }

  private boolean add(Operator operator, int node) {
    AddRaftVoterRequestData request =
        new AddRaftVoterRequestData()
            .setClusterId(null)
            .setTimeoutMs(Client.TIMEOUT_MS)
            .setVoterId(node)
            .setVoterDirectoryId(directory(node));
    request
        .listeners()
        .add(
            new Listener()
                .setName("CONTROLLER")
                .setHost(Nodes.machine(node))
                .setPort(SimulatedCluster.QUORUM_PORT));
    return operator
        .ask(request, AddRaftVoterResponseData.class)
        .map(response -> Errors.forCode(response.errorCode()))
        .filter(error -> error == Errors.NONE || error == Errors.DUPLICATE_VOTER)
        .filter(_ -> withoutVote.remove(node))
        .isPresent();
  }

  private boolean remove(Operator operator, int node) {
    withoutVote.add(node);
    everRemoved.add(node);
    run.nodes().injected(Fault.VOTE_REMOVAL, node);
    var request =
        new RemoveRaftVoterRequestData()
            .setClusterId(null)
            .setVoterId(node)
            .setVoterDirectoryId(directory(node));
    return operator
        .ask(request, RemoveRaftVoterResponseData.class)
        .filter(response -> response.errorCode() == 0)
        .isPresent();
  }

  /** As {@link Nodes} has it. */
  private static Uuid directory(int node) {
    return new Uuid(node, node);
  }
}
