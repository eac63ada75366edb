package io.barnabas.clusters.simulation.groups;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.groups.GroupHistory.Asked;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocolCollection;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * A member of a group that speaks the classic protocol. An eager member revokes all partitions
 * before it joins again. A cooperative one keeps them, and takes its time to revoke those that its
 * next assignment lacks.
 */
final class ClassicGroupMember extends GroupMember {
  /** An eager member prefers the first of these assignors, and a cooperative member the second. */
  private static final List<String> PROTOCOLS = List.of("eager", "cooperative");

  static final int MAX_REVOCATION_MS = 400;
  private static final String TYPE = "consumer";
  private static final int NOT_IN = -1;

  /** A coordinator waits for the others that long, and for its disk and its followers. */
  private static final int JOIN_TIMEOUT_MS = 4 * REBALANCE_MS;

  private String id = "";
  private int generation = NOT_IN;

  /** The generation in which it last got an assignment. */
  private int ownedGeneration = NOT_IN;

  private boolean isCooperative;
  private boolean isRevoking;
  private boolean isLeader;

  /**
   * How many partitions it has last shared out. A static leader that returns is told to skip the
   * assignment, and no coordinator rebalances a classic group for new partitions.
   */
  private int assigned;

  ClassicGroupMember(Groups run, Client client, String group, boolean isStatic) {
    super(run, client, group, isStatic);
  }

  @Override
  void begin() {
    id = "";
    isCooperative = client().below(3) > 0;
    rejoinWithNothing();
  }

  /** Whether it still reads partitions that its assignment lacks. */
  boolean isRevoking() {
    return isRevoking;
  }

  private void rejoinWithNothing() {
    loseAll();
    ownedGeneration = NOT_IN;
    rejoin();
  }

  private void rejoin() {
    if (!isCooperative) {
      loseAll();
    }
    generation = NOT_IN;
    hurry();
  }

  @Override
  String memberId() {
    return id;
  }

  @Override
  int epoch() {
    return generation;
  }

  @Override
  boolean isIn() {
    return generation != NOT_IN;
  }

  @Override
  void beat(int node) {
    if (!isIn()) {
      join(node);
    } else if (isLeader && assigned < cluster().partitions().size()) {
      // There is more to be shared out.
      rejoin();
    } else {
      heartbeat(node);
    }
  }

  /** Whether a response is no refusal; else what follows from it is done. */
  private boolean isGood(Errors error, ApiKeys api) {
    switch (error) {
      case NONE -> {
        return true;
      }
      case UNKNOWN_MEMBER_ID -> {
        id = "";
        rejoinWithNothing();
      }
      case ILLEGAL_GENERATION -> rejoinWithNothing();
      case REBALANCE_IN_PROGRESS -> rejoin();
      case FENCED_INSTANCE_ID -> end();
      default -> {
        if (!isLost(error)) {
          impossible(api, error);
        }
      }
    }
    return false;
  }

  // --- joining

  private void join(int node) {
    List<TopicPartition> owned =
        held().stream().sorted(Comparator.comparing(TopicPartition::toString)).toList();
    byte[] subscription =
        Utils.toArray(
            ConsumerProtocol.serializeSubscription(
                new Subscription(
                    cluster().subscribed(),
                    null,
                    new ArrayList<>(owned),
                    ownedGeneration,
                    Optional.empty())));
    JoinGroupRequestProtocolCollection protocols = new JoinGroupRequestProtocolCollection();
    for (String name : isCooperative ? PROTOCOLS.reversed() : PROTOCOLS) {
      protocols.add(new JoinGroupRequestProtocol().setName(name).setMetadata(subscription));
    }
    JoinGroupRequestData request =
        new JoinGroupRequestData()
            .setGroupId(group())
            .setSessionTimeoutMs(SESSION_MS)
            .setRebalanceTimeoutMs(REBALANCE_MS)
            .setMemberId(id)
            .setGroupInstanceId(instance())
            .setProtocolType(TYPE)
            .setProtocols(protocols);
    Optional<ApiMessage> response =
        client().ask(node, ApiKeys.JOIN_GROUP, 9, request, JOIN_TIMEOUT_MS);
    if (response.isEmpty()) {
      forgetCoordinator();
      hurry();
      return;
    }
    JoinGroupResponseData data = (JoinGroupResponseData) response.get();
    Errors error = Errors.forCode(data.errorCode());
    if (error == Errors.MEMBER_ID_REQUIRED) {
      id = data.memberId();
      hurry();
    } else if (isGood(error, ApiKeys.JOIN_GROUP)) {
      id = data.memberId();
      sync(node, data);
    }
  }

  private void sync(int node, JoinGroupResponseData joined) {
    boolean leads = joined.leader().equals(id) && !joined.skipAssignment();
    List<TopicPartition> partitions = leads ? cluster().partitions() : List.of();
    SyncGroupRequestData request =
        new SyncGroupRequestData()
            .setGroupId(group())
            .setGenerationId(joined.generationId())
            .setMemberId(id)
            .setGroupInstanceId(instance())
            .setProtocolType(joined.protocolType())
            .setProtocolName(joined.protocolName())
            .setAssignments(leads ? shares(joined.members(), partitions) : List.of());
    Asked asked = cluster().asking(node, group());
    Optional<ApiMessage> response =
        client().ask(node, ApiKeys.SYNC_GROUP, 5, request, JOIN_TIMEOUT_MS);
    if (response.isEmpty()) {
      forgetCoordinator();
      hurry();
      return;
    }
    SyncGroupResponseData data = (SyncGroupResponseData) response.get();
    if (isGood(Errors.forCode(data.errorCode()), ApiKeys.SYNC_GROUP)) {
      generation = joined.generationId();
      isLeader = joined.leader().equals(id);
      assigned = leads ? partitions.size() : assigned;
      ownedGeneration = generation;
      hasGivenUp();
      take(partitions(data), asked);
    }
  }

  private void take(Set<TopicPartition> assignment, Asked asked) {
    isRevoking = !assignment.containsAll(held());
    if (isRevoking) {
      client().sleep(client().below(MAX_REVOCATION_MS));
    }
    has(assignment, asked);
    if (isRevoking) {
      isRevoking = false;
      rejoin();
    }
  }

  /** Deals the partitions out in turn, but for those that another member has to revoke first. */
  private static List<SyncGroupRequestAssignment> shares(
      List<JoinGroupResponseMember> members, List<TopicPartition> partitions) {
    List<SyncGroupRequestAssignment> shares = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      List<TopicPartition> share = new ArrayList<>();
      for (int j = i; j < partitions.size(); j += members.size()) {
        share.add(partitions.get(j));
      }
      for (int other = 0; other < members.size(); other++) {
        if (other != i) {
          share.removeAll(
              ConsumerProtocol.deserializeSubscription(
                      ByteBuffer.wrap(members.get(other).metadata()))
                  .ownedPartitions());
        }
      }
      shares.add(
          new SyncGroupRequestAssignment()
              .setMemberId(members.get(i).memberId())
              .setAssignment(
                  Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(share)))));
    }
    return shares;
  }

  private static Set<TopicPartition> partitions(SyncGroupResponseData response) {
    return response.assignment().length == 0
        ? Set.of()
        : new HashSet<>(
            ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(response.assignment()))
                .partitions());
  }

  // --- being there

  private void heartbeat(int node) {
    HeartbeatRequestData request =
        new HeartbeatRequestData()
            .setGroupId(group())
            .setGenerationId(generation)
            .setMemberId(id)
            .setGroupInstanceId(instance());
    Asked asked = cluster().asking(node, group());
    boolean wasLoaded = cluster().wasLoaded(asked, group());
    Optional<ApiMessage> response = client().ask(node, ApiKeys.HEARTBEAT, 4, request);
    if (response.isEmpty()) {
      forgetCoordinator();
    } else if (isGood(
        Errors.forCode(((HeartbeatResponseData) response.get()).errorCode()), ApiKeys.HEARTBEAT)) {
      // A coordinator that still loads its groups says that all is well, and knows nothing.
      if (wasLoaded) {
        hasGivenUp();
        confirmed(asked);
      }
    }
  }

  @Override
  void leave(int node) {
    LeaveGroupRequestData request =
        new LeaveGroupRequestData()
            .setGroupId(group())
            .setMembers(
                List.of(new MemberIdentity().setMemberId(id).setGroupInstanceId(instance())));
    var _ = client().ask(node, ApiKeys.LEAVE_GROUP, 5, request);
  }
}
