package io.barnabas.records.replication;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.FenceBrokers;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.metadata.partition.AlterPartition;
import io.barnabas.metadata.partition.AlterPartition.Change;
import io.barnabas.metadata.partition.AlterPartition.Member;
import io.barnabas.metadata.partition.AssignReplicasToDirs;
import io.barnabas.metadata.partition.AssignReplicasToDirs.Assignment;
import io.barnabas.metadata.partition.ElectLeaders;
import io.barnabas.replica.link.IsrProposals.IsrProposal;
import io.barnabas.replica.link.IsrProposals.IsrResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides as the active controller would, without a quorum. It never fails and never waits, so each
 * step takes no time in a simulation.
 */
final class HandMadeController {
  static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(7, 7), 0, "t");
  static final String LISTENER = "PLAINTEXT";
  static final int PORT = 9092;

  private ClusterImage image = ClusterImage.empty("c");

  /** Has no brokers yet, and one topic on these. */
  HandMadeController(List<Integer> replicas) {
    PartitionImage partition =
        new PartitionImage(replicas, replicas, PartitionImage.NO_LEADER, 0, 0);
    image =
        image.apply(
            List.of(
                new MetadataRecord.TopicCreated(PARTITION.topic(), PARTITION.topicId()),
                new MetadataRecord.PartitionAdded(
                    PARTITION.topicId(), PARTITION.partition(), partition),
                new MetadataRecord.ConfigChanged(
                    new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic()),
                    "min.insync.replicas",
                    Optional.of("2"))));
  }

  ClusterImage image() {
    return image;
  }

  PartitionImage partition() {
    return image.partition(PARTITION.topicId(), PARTITION.partition()).orElseThrow();
  }

  private <A> A decide(Command<A> command) {
    Decision<A> decision = command.decide(image, 0);
    if (!decision.records().isEmpty()) {
      image = image.apply(decision.records());
    }
    return decision.response();
  }

  /** Registers a broker and returns its epoch. */
  long register(int id, Uuid incarnation, String host) {
    List<MetadataRecord.Endpoint> endpoints =
        List.of(new MetadataRecord.Endpoint(LISTENER, "PLAINTEXT", host, PORT));
    return decide(
            new RegisterBroker(
                new RegisterBroker.Identity(
                    id, incarnation, Optional.empty(), endpoints, List.of(), List.of()),
                new RegisterBroker.StorageReport(
                    RegisterBroker.Files.CRASHED, Map.of(), Optional.of(Set.of())),
                RegisterBroker.Mode.CLUSTER))
        .epoch();
  }

  /** Unfences a broker if this is its newest registration. */
  void heartbeat(int id, long epoch, long version) {
    try {
      decide(
          new BrokerHeartbeat(
              id, epoch, version, false, false, List.of(), Optional.empty(), List.of()));
    } catch (ApiException e) {
      // The broker has started again since.
    }
  }

  /** Fences a broker. */
  void fence(int id) {
    image
        .broker(id)
        .ifPresent(broker ->
            decide(
                new FenceBrokers(
                    List.of(
                        new FenceBrokers.Incarnation(
                            broker.epoch(), Cause.of(Cause.Type.CONNECTION_LOST, id))))));
  }

  /** Notes the directory of a broker's replica; empty if it was found damaged. */
  void report(int id, Optional<Uuid> directory) {
    long epoch = image.broker(id).map(MetadataRecord.BrokerImage::epoch).orElse(-1L);
    Assignment assignment =
        new Assignment(PARTITION.topicId(), PARTITION.partition(), directory, Optional.empty());
    try {
      decide(new AssignReplicasToDirs(id, epoch, List.of(assignment)));
    } catch (ApiException e) {
      // The broker has not registered yet, so no partition relies on it.
    }
  }

  void electPreferred() {
    decide(new ElectLeaders(ElectionType.PREFERRED, Optional.empty(), Optional.empty()));
  }

  List<IsrResponse> alter(int broker, long epoch, List<IsrProposal> proposals) {
    List<Change> changes =
        proposals.stream()
            .map(each ->
                new Change(
                    each.id().topicId(),
                    each.id().partition(),
                    each.leaderEpoch(),
                    each.partitionEpoch(),
                    each.isr().stream()
                        .map(member -> new Member(member.broker(), member.brokerEpoch()))
                        .toList(),
                    false,
                    List.of()))
            .toList();
    try {
      return decide(new AlterPartition(broker, epoch, changes)).stream()
          .map(HandMadeController::toResponse)
          .toList();
    } catch (ApiException e) {
      return proposals.stream().map(each -> IsrResponse.refused(Errors.forException(e))).toList();
    }
  }

  private static IsrResponse toResponse(AlterPartition.Result result) {
    return result
        .state()
        .map(state ->
            new IsrResponse(
                result.error(), state.leaderEpoch(), state.isr(), state.partitionEpoch()))
        .orElseGet(() -> IsrResponse.refused(result.error()));
  }
}
