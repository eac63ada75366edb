package io.barnabas.groups;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.verification.TransactionVerifier;
import io.barnabas.api.verification.VerificationErrors;
import io.barnabas.api.verification.VerificationRequest;
import io.barnabas.coordinator.OpenTransaction;
import io.barnabas.coordinator.Producer;
import io.barnabas.groups.OffsetCommits.Checked;
import io.barnabas.log.producer.TransactionStart;
import io.barnabas.log.producer.VerificationGuard;
import io.barnabas.net.Access;
import io.barnabas.net.Call;
import io.barnabas.replica.Replica;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.world.Threads;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * TxnOffsetCommit, versions 0 to 6: a producer says how far a group has read, in its transaction.
 * The offsets count once the transaction commits. Responds when they are replicated.
 *
 * <ul>
 *   <li>2: leader epochs
 *   <li>3: the member of the group; compact encoding
 *   <li>4: TRANSACTION_ABORTABLE may be returned
 *   <li>5: the group's partition need not be added to the transaction before
 *   <li>6: topic ids instead of names; the errors of members with epochs
 * </ul>
 */
final class TxnOffsetCommitHandler extends Handler<TxnOffsetCommitRequestData> {
  private static final int FIRST_WITH_ABORTABLE = 4;
  private static final int FIRST_THAT_ADDS = 5;
  private static final int FIRST_WITH_TOPIC_IDS = 6;

  /**
   * The last OffsetCommit version without the error codes for member epochs. TxnOffsetCommit
   * requests before version 6 are handled like this version.
   */
  private static final int OLD_ERRORS = 8;

  private final Threads threads;
  private final Replicas replicas;
  private final Groups groups;
  private final TransactionVerifier verifier;
  private final OffsetCommits commits;

  TxnOffsetCommitHandler(
      Threads threads, Replicas replicas, Groups groups, TransactionVerifier verifier) {
    super(ApiKeys.TXN_OFFSET_COMMIT, 0, 6);
    this.threads = threads;
    this.replicas = replicas;
    this.groups = groups;
    this.verifier = verifier;
    commits = new OffsetCommits(groups);
  }

  @Override
  public void handle(TxnOffsetCommitRequestData request, Call call) {
    Errors wrong = check(request, call.access());
    if (wrong != Errors.NONE) {
      call.respond(toResponse(OffsetCommits.refusal(toOffsetCommitRequest(request), wrong)));
      return;
    }
    // The topics are checked first, so that a refused commit adds nothing to the transaction.
    Checked checked =
        commits.check(
            toOffsetCommitRequest(request),
            call.version() >= FIRST_WITH_TOPIC_IDS
                ? OffsetCommits.FIRST_WITH_TOPIC_IDS
                : OLD_ERRORS,
            call.access());
    if (checked.accepted().topics().isEmpty()) {
      call.respond(toResponse(checked.rejected()));
      return;
    }
    try {
      Replica offsets = offsetsLeaderReplica(request.groupId());
      VerificationGuard guard =
          offsets
              .log()
              .beginTransactionVerification(
                  new TransactionStart(
                      request.producerId(),
                      request.producerEpoch(),
                      0,
                      call.version() >= FIRST_THAT_ADDS));
      if (guard.needsCoordinator()) {
        verifyAndCommit(call, request, checked, offsets.id().topicPartition(), guard);
      } else {
        commit(call, request, checked, guard);
      }
    } catch (ApiException e) {
      refuse(call, checked, Errors.forException(e));
    }
  }

  private static Errors check(TxnOffsetCommitRequestData request, Access access) {
    if (!access.allows(
        AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, request.transactionalId())) {
      return Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    } else if (!access.allows(AclOperation.READ, ResourceType.GROUP, request.groupId())) {
      return Errors.GROUP_AUTHORIZATION_FAILED;
    }
    return request.groupId().isEmpty() ? Errors.INVALID_GROUP_ID : Errors.NONE;
  }

  /**
   * Returns this node's replica of the {@code __consumer_offsets} partition that stores the group.
   * Throws NotCoordinatorException unless that replica is the leader.
   */
  private Replica offsetsLeaderReplica(String group) {
    OptionalInt number = groups.coordinator().partitionOf(group);
    return number.stream()
        .mapToObj(each -> new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, each))
        .flatMap(partition -> replicas.get(partition).stream())
        .filter(Replica::isLeader)
        .findFirst()
        .orElseThrow(() -> new NotCoordinatorException("This node does not coordinate " + group));
  }

  /**
   * Asks the transaction coordinator to confirm that the offsets partition is part of the
   * transaction, and then commits the offsets or responds with the error.
   */
  private void verifyAndCommit(
      Call call,
      TxnOffsetCommitRequestData request,
      Checked checked,
      TopicPartition partition,
      VerificationGuard guard) {
    VerificationErrors told =
        new VerificationErrors(
            call.version() >= FIRST_THAT_ADDS,
            call.version() >= FIRST_WITH_ABORTABLE,
            Errors.COORDINATOR_LOAD_IN_PROGRESS);
    VerificationRequest verification =
        new VerificationRequest(
            request.transactionalId(),
            request.producerId(),
            request.producerEpoch(),
            Set.of(partition),
            told.adds());
    CompletableFuture<Map<TopicPartition, Errors>> _ =
        Futures.forAccessChecks(threads, call.access(), verifier.verify(verification))
            .whenComplete((errors, defect) -> {
              Errors error =
                  defect == null
                      ? errors.getOrDefault(partition, Errors.NONE)
                      : Errors.UNKNOWN_SERVER_ERROR;
              if (error == Errors.NONE) {
                commit(call, request, checked, guard);
              } else {
                refuse(call, checked, Errors.forException(told.toClientException(error)));
              }
            });
  }

  private void commit(
      Call call, TxnOffsetCommitRequestData request, Checked checked, VerificationGuard guard) {
    Producer producer = new Producer(request.producerId(), request.producerEpoch());
    commits.commit(
        call,
        checked,
        Optional.of(new OpenTransaction(producer, Optional.of(guard))),
        TxnOffsetCommitHandler::toResponse);
  }

  private static void refuse(Call call, Checked checked, Errors error) {
    call.respond(toResponse(checked.failure(error)));
  }

  /** Converts a TxnOffsetCommit request to an OffsetCommit request with the same offsets. */
  private static OffsetCommitRequestData toOffsetCommitRequest(TxnOffsetCommitRequestData request) {
    OffsetCommitRequestData plain =
        new OffsetCommitRequestData()
            .setGroupId(request.groupId())
            .setGenerationIdOrMemberEpoch(request.generationIdOrMemberEpoch())
            .setMemberId(request.memberId())
            .setGroupInstanceId(request.groupInstanceId());
    for (TxnOffsetCommitRequestTopic topic : request.topics()) {
      OffsetCommitRequestTopic same =
          new OffsetCommitRequestTopic().setName(topic.name()).setTopicId(topic.topicId());
      topic
          .partitions()
          .forEach(each ->
              same.partitions()
                  .add(
                      new OffsetCommitRequestPartition()
                          .setPartitionIndex(each.partitionIndex())
                          .setCommittedOffset(each.committedOffset())
                          .setCommittedLeaderEpoch(each.committedLeaderEpoch())
                          .setCommittedMetadata(each.committedMetadata())));
      plain.topics().add(same);
    }
    return plain;
  }

  private static TxnOffsetCommitResponseData toResponse(OffsetCommitResponseData plain) {
    TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
    plain
        .topics()
        .forEach(topic -> {
          TxnOffsetCommitResponseTopic same =
              new TxnOffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
          topic
              .partitions()
              .forEach(each ->
                  same.partitions()
                      .add(
                          new TxnOffsetCommitResponsePartition()
                              .setPartitionIndex(each.partitionIndex())
                              .setErrorCode(each.errorCode())));
          response.topics().add(same);
        });
    return response;
  }
}
