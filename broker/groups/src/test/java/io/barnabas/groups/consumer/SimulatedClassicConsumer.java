package io.barnabas.groups.consumer;

import static io.barnabas.groups.machine.Commands.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.groups.assignor.PartitionId;
import io.barnabas.groups.machine.Commands;
import io.barnabas.groups.machine.MachineDriver;
import io.barnabas.groups.state.ClassicMember;
import io.barnabas.groups.state.ClassicMember.Protocol;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.metadata.ClusterImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of the classic protocol that behaves as Kafka's Java client does. It takes one step at
 * a time, so that a test can stop it in any phase of a rebalance.
 */
final class SimulatedClassicConsumer {
  static final List<String> COOPERATIVE = List.of("cooperative-sticky");

  /** The Java client's default assignors, with which it revokes all partitions before it joins. */
  static final List<String> EAGER = List.of("range", "cooperative-sticky");

  static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  enum Phase {
    MUST_JOIN,
    JOINING,
    /** It has the JoinGroup response, and has not sent SyncGroup yet. */
    ASSIGNING,
    SYNCING,
    /** It has its new assignment, and still reads the partitions that it must revoke. */
    REVOKING,
    READING,
    /** It has stopped after an error that a new coordinator of a classic group cannot avoid. */
    REFUSED
  }

  private final MachineDriver driver;
  private final String name;
  private final @Nullable String instanceId;
  private final List<String> assignors;
  private final List<String> topics;

  private Phase phase = Phase.MUST_JOIN;
  private String id = "";
  private int generation = -1;
  private int joins;

  /** Whether its member ID is part of a completed rebalance, and therefore in the log. */
  private boolean isStored;

  /** Whether the coordinator has moved while this consumer's member ID was not in the log. */
  private boolean mayBeForgotten;

  /** Whether the group had a member with none of this consumer's assignors when it last joined. */
  private boolean isIncompatible;

  private long waiter;
  private JoinGroupResponseData joined = new JoinGroupResponseData();
  private List<TopicPartition> owned = List.of();
  private List<TopicPartition> received = List.of();

  /** The owned partitions by topic ID, as long as the coordinator must protect them. */
  private Set<PartitionId> entitled = Set.of();

  private ClusterImage syncImage = ClusterImage.empty("c");

  /** The topics for which this member computed the assignment, while it is the leader. */
  private Optional<ClusterImage> assignedFor = Optional.empty();

  SimulatedClassicConsumer(
      MachineDriver driver,
      String name,
      @Nullable String instanceId,
      List<String> assignors,
      List<String> topics) {
    this.driver = driver;
    this.name = name;
    this.instanceId = instanceId;
    this.assignors = assignors;
    this.topics = topics;
  }

  String id() {
    return id;
  }

  int generation() {
    return generation;
  }

  Phase phase() {
    return phase;
  }

  List<TopicPartition> owned() {
    return owned;
  }

  Set<PartitionId> entitled() {
    return entitled;
  }

  /** The group has gone on without this member, which still reads and reports its partitions. */
  void forfeit() {
    entitled = Set.of();
  }

  /** The connection breaks, so the response to a request that was sent is lost. */
  void disconnect() {
    if (phase == Phase.JOINING || phase == Phase.SYNCING) {
      phase = Phase.MUST_JOIN;
    }
  }

  /** Another coordinator goes on from the log. */
  void failOver() {
    disconnect();
    mayBeForgotten |= !isStored;
  }

  void step(ClusterImage image) {
    switch (phase) {
      case MUST_JOIN -> join(image);
      case JOINING -> driver.response(waiter, JoinGroupResponseData.class).ifPresent(this::joined);
      case ASSIGNING -> sync(image);
      case SYNCING -> driver.response(waiter, SyncGroupResponseData.class).ifPresent(this::synced);
      case REVOKING -> {
        own(received);
        phase = Phase.MUST_JOIN;
      }
      case READING -> {
        boolean isOutdated = assignedFor.filter(it -> it.version() != image.version()).isPresent();
        if (isOutdated || !isAccepted(heartbeat())) {
          phase = Phase.MUST_JOIN;
        }
      }
      case REFUSED -> {}
    }
  }

  Errors heartbeat() {
    HeartbeatRequestData request =
        new HeartbeatRequestData()
            .setGroupId(GROUP)
            .setMemberId(id)
            .setGroupInstanceId(instanceId)
            .setGenerationId(generation);
    long beat = driver.ask(new GroupCommand.Heartbeat(request));
    return Errors.forCode(driver.requireResponse(beat, HeartbeatResponseData.class).errorCode());
  }

  void leave() {
    driver.ask(Commands.leave(id));
  }

  /** Returns whether there was no error, and otherwise reacts to it as the Java client does. */
  private boolean isAccepted(Errors error) {
    if (error == Errors.FENCED_INSTANCE_ID && mayBeForgotten) {
      // As in Kafka, a new coordinator has the static member's ID from before the rebalance.
      stop();
      return false;
    }
    assertThat(error)
        .as("the error for %s, which is fatal", name)
        .isIn(
            Errors.NONE,
            Errors.REBALANCE_IN_PROGRESS,
            Errors.ILLEGAL_GENERATION,
            Errors.UNKNOWN_MEMBER_ID);
    if (error == Errors.ILLEGAL_GENERATION || error == Errors.UNKNOWN_MEMBER_ID) {
      own(List.of());
      generation = -1;
      id = error == Errors.UNKNOWN_MEMBER_ID ? "" : id;
      isStored &= !id.isEmpty();
    }
    return error == Errors.NONE;
  }

  private void stop() {
    own(List.of());
    phase = Phase.REFUSED;
  }

  private void own(List<TopicPartition> partitions) {
    owned = partitions;
    entitled = ClassicSubscription.toPartitionIds(partitions, syncImage);
  }

  private void join(ClusterImage image) {
    if (!assignors.equals(COOPERATIVE)) {
      own(List.of());
    }
    byte[] subscription =
        Utils.toArray(
            ConsumerProtocol.serializeSubscription(
                new Subscription(
                    topics, null, new ArrayList<>(owned), generation, Optional.empty())));
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(GROUP)
            .setMemberId(id)
            .setGroupInstanceId(instanceId)
            .setProtocolType("consumer")
            .setSessionTimeoutMs(Commands.SESSION_MS)
            .setRebalanceTimeoutMs(Commands.REBALANCE_MS);
    assignors.forEach(it ->
        request
            .protocols()
            .add(new JoinGroupRequestProtocol().setName(it).setMetadata(subscription)));
    isIncompatible =
        protocolsOfMembers()
            .anyMatch(all -> all.stream().noneMatch(it -> assignors.contains(it.name())));
    GroupCommand.Client client = new GroupCommand.Client("c", "/10.0.0.1");
    waiter =
        driver.ask(new GroupCommand.Join(request, client, true, true, name + "." + joins++, image));
    phase = Phase.JOINING;
  }

  private Stream<List<Protocol>> protocolsOfMembers() {
    return Stream.concat(
        driver.state().classic(GROUP).stream()
            .flatMap(it -> it.members().values().stream())
            .map(ClassicMember::protocols),
        driver.state().group(GROUP, ConsumerGroup.class).stream()
            .flatMap(it -> it.members().values().stream())
            .flatMap(it -> it.metadata().classic().stream())
            .map(MemberMetadata.Classic::protocols));
  }

  private void joined(JoinGroupResponseData response) {
    Errors error = Errors.forCode(response.errorCode());
    phase = Phase.MUST_JOIN;
    if (error == Errors.MEMBER_ID_REQUIRED) {
      id = response.memberId();
    } else if (error == Errors.INCONSISTENT_GROUP_PROTOCOL && isIncompatible) {
      // The record of a classic group has only the chosen assignor, so a new coordinator knows of
      // no other.
      stop();
    } else if (isAccepted(error)) {
      id = response.memberId();
      generation = response.generationId();
      joined = response;
      phase = Phase.ASSIGNING;
    }
  }

  private void sync(ClusterImage image) {
    boolean leads = joined.leader().equals(id);
    // A static leader that skips the assignment does not know for which topics it was computed.
    assignedFor =
        Optional.of(joined.skipAssignment() ? ClusterImage.empty("c") : image).filter(_ -> leads);
    SyncGroupRequestData request =
        new SyncGroupRequestData()
            .setGroupId(GROUP)
            .setMemberId(id)
            .setGroupInstanceId(instanceId)
            .setGenerationId(generation)
            .setProtocolType(joined.protocolType())
            .setProtocolName(joined.protocolName())
            .setAssignments(leads && !joined.skipAssignment() ? assign(image) : List.of());
    waiter = driver.ask(new GroupCommand.Sync(request, image));
    syncImage = image;
    phase = Phase.SYNCING;
  }

  private void synced(SyncGroupResponseData response) {
    phase = Phase.MUST_JOIN;
    if (isAccepted(Errors.forCode(response.errorCode()))) {
      assertThat(response.protocolName()).isEqualTo(joined.protocolName());
      isStored = true;
      mayBeForgotten = false;
      received =
          response.assignment().length == 0
              ? List.of()
              : ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(response.assignment()))
                  .partitions();
      phase = received.containsAll(owned) ? Phase.READING : Phase.REVOKING;
      if (phase == Phase.READING) {
        own(received);
      }
    }
  }

  /**
   * Deals the partitions out in turn. As in a cooperative rebalance, a partition that another
   * member still reports is given to nobody.
   */
  private List<SyncGroupRequestAssignment> assign(ClusterImage image) {
    record Share(String member, Subscription subscription, List<TopicPartition> partitions) {}
    List<Share> shares = new ArrayList<>();
    Set<String> subscribed = new TreeSet<>();
    for (var member : joined.members()) {
      Subscription subscription =
          ConsumerProtocol.deserializeSubscription(ByteBuffer.wrap(member.metadata()));
      shares.add(new Share(member.memberId(), subscription, new ArrayList<>()));
      subscribed.addAll(subscription.topics());
    }
    for (TopicPartition partition : partitions(subscribed, image)) {
      List<Share> readers =
          shares.stream()
              .filter(it -> it.subscription().topics().contains(partition.topic()))
              .toList();
      Share next = readers.get(partition.partition() % readers.size());
      if (shares.stream()
          .filter(it -> it.subscription().ownedPartitions().contains(partition))
          .allMatch(next::equals)) {
        next.partitions().add(partition);
      }
    }
    return shares.stream()
        .map(it ->
            new SyncGroupRequestAssignment()
                .setMemberId(it.member())
                .setAssignment(
                    Utils.toArray(
                        ConsumerProtocol.serializeAssignment(new Assignment(it.partitions())))))
        .toList();
  }

  /** Returns the existing partitions of the topics, in order. */
  static List<TopicPartition> partitions(Set<String> topics, ClusterImage image) {
    return topics.stream()
        .flatMap(it -> image.topicByName(it).stream())
        .flatMap(it -> it.partitions().keySet().stream().map(n -> new TopicPartition(it.name(), n)))
        .sorted(ORDER)
        .toList();
  }
}
