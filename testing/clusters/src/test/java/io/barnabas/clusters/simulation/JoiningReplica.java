package io.barnabas.clusters.simulation;

import io.barnabas.clusters.simulation.History.Part;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.world.simulated.WorldEvent.Sent;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A replica that its leader has proposed for the in-sync replicas, and the worst that can follow.
 * The controller accepts the proposal, and the leader does not hear of that. The replica gets no
 * more records. Then the other nodes crash, so that it leads next.
 */
record JoiningReplica(Part part, int leader, int replica) {
  private static final int MOST_DECISION_MS = 150;

  /** Long enough for a producer's round, and shorter than a broker's session. */
  private static final int LEAST_BEHIND_MS = 80;

  private static final int MOST_BEHIND_MS = 300;

  /** The first replica that an AlterPartition request adds to those in the leader's image. */
  static Optional<JoiningReplica> in(Sent proposal, ClusterImage image) {
    ByteBuffer bytes = proposal.bytes().duplicate();
    bytes.position(Integer.BYTES);
    short version = RequestHeader.parse(bytes).apiVersion();
    var request = new AlterPartitionRequestData(new ByteBufferAccessor(bytes), version);
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        for (var member : partition.newIsrWithEpochs()) {
          Part part = new Part(topic.topicId(), partition.partitionIndex());
          JoiningReplica joining = new JoiningReplica(part, request.brokerId(), member.brokerId());
          if (!joining.isInSync(image)) {
            return Optional.of(joining);
          }
        }
      }
    }
    return Optional.empty();
  }

  private boolean isInSync(ClusterImage image) {
    return image
        .partition(part.topic(), part.number())
        .filter(partition -> partition.isr().contains(replica))
        .isPresent();
  }

  /**
   * Hides the outcome of the proposal from the leader, and begins the faults.
   *
   * @return the most milliseconds until the nodes crash
   */
  int hit(ClusterRun run, Sent proposal) {
    int mostMs = MOST_DECISION_MS + MOST_BEHIND_MS;
    proposal.reply().accept(mostMs * ClusterRun.MILLISECOND_NANOS);
    run.nodes().later(0, () -> leaveBehind(run));
    return mostMs;
  }

  private void leaveBehind(ClusterRun run) {
    Nodes nodes = run.nodes();
    if (nodes.isHealed()) {
      return;
    }
    nodes.injected(Fault.LATE_METADATA, leader);
    nodes.injected(Fault.NETWORK, leader, replica);
    nodes.quorum().hang(leader);
    // The replica may be on the controller's node. The proposal must arrive there first.
    for (int waited = 0; waited < MOST_DECISION_MS && !isInSync(nodes.newest()); waited += 5) {
      run.sleep(5);
    }
    if (!nodes.isHealed()) {
      run.world().silence(Nodes.machine(leader), Nodes.machine(replica));
      run.sleep(LEAST_BEHIND_MS + run.below(MOST_BEHIND_MS - LEAST_BEHIND_MS));
    }
    if (!nodes.isHealed()) {
      CrashMode mode = Faults.anyMode(run);
      nodes.ids().stream().filter(id -> id != replica).forEach(id -> nodes.crash(id, mode));
    }
    run.world().heal(Nodes.machine(leader), Nodes.machine(replica));
    nodes.quorum().heal(leader);
  }
}
