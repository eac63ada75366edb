package io.barnabas.server.api;

import io.barnabas.server.api.Change.Deed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Lists the changes that a request asked for, with the outcomes from its answer. */
final class Changes {
  /** Further brokers of a move are not named. */
  private static final int MAX_BROKERS = 20;

  private static final int MAX_CHANGES = 100_000;
  private static final int MAX_REFUSED = 5_000;

  private Changes() {}

  /**
   * The changes of a request; none if the request only validates. Refused changes have a limit of
   * their own, so that they cannot crowd out a completed change.
   */
  static List<Change> of(ApiMessage request, ApiMessage answer, SettingChanges settings) {
    if (isTrial(request)) {
      return List.of();
    }
    AtomicInteger refused = new AtomicInteger();
    Stream<Change> others =
        request instanceof OffsetCommitRequestData commit
            ? new OffsetResets(settings.before()).of(commit, (OffsetCommitResponseData) answer)
            : ofTopics(request, answer);
    return Stream.concat(settings.of(request, answer), others)
        .filter(change -> !change.isRefused() || refused.incrementAndGet() <= MAX_REFUSED)
        .limit(MAX_CHANGES)
        .toList();
  }

  private static boolean isTrial(ApiMessage request) {
    return switch (request) {
      case CreateTopicsRequestData it -> it.validateOnly();
      case CreatePartitionsRequestData it -> it.validateOnly();
      case AlterConfigsRequestData it -> it.validateOnly();
      case IncrementalAlterConfigsRequestData it -> it.validateOnly();
      case AlterClientQuotasRequestData it -> it.validateOnly();
      case UpdateFeaturesRequestData it -> it.validateOnly();
      default -> false;
    };
  }

  private static Stream<Change> ofTopics(ApiMessage request, ApiMessage answer) {
    return switch (answer) {
      case CreateTopicsResponseData it ->
          it.topics().stream()
              .map(each -> new Change(Deed.CREATE, "topic " + each.name(), each.errorCode()));
      case DeleteTopicsResponseData it ->
          it.responses().stream()
              .map(
                  each ->
                      new Change(
                          Deed.DELETE,
                          "topic " + (each.name() == null ? each.topicId() : each.name()),
                          each.errorCode()));
      case CreatePartitionsResponseData it -> extended((CreatePartitionsRequestData) request, it);
      case AlterPartitionReassignmentsResponseData it ->
          moved((AlterPartitionReassignmentsRequestData) request, it);
      case ElectLeadersResponseData it -> elected((ElectLeadersRequestData) request, it);
      default -> ofNodes(request, answer);
    };
  }

  private static Stream<Change> extended(
      CreatePartitionsRequestData request, CreatePartitionsResponseData answer) {
    return answer.results().stream()
        .map(
            each -> {
              var asked = request.topics().find(each.name());
              return new Change(
                  Deed.EXTEND,
                  "topic " + each.name(),
                  asked == null ? "" : " to %s partitions".formatted(asked.count()),
                  Errors.forCode(each.errorCode()));
            });
  }

  private static Stream<Change> moved(
      AlterPartitionReassignmentsRequestData request,
      AlterPartitionReassignmentsResponseData answer) {
    Map<String, Map<Integer, ReassignablePartition>> asked = new HashMap<>();
    for (var topic : request.topics()) {
      var wishes = asked.computeIfAbsent(topic.name(), _ -> new HashMap<>());
      topic.partitions().forEach(each -> wishes.put(each.partitionIndex(), each));
    }
    return answer.responses().stream()
        .flatMap(
            topic -> {
              var wishes = asked.getOrDefault(topic.name(), Map.of());
              return topic.partitions().stream()
                  .map(
                      each ->
                          moved(
                              Change.partition(topic.name(), each.partitionIndex()),
                              wishes.get(each.partitionIndex()),
                              Errors.forCode(
                                  answer.errorCode() == 0
                                      ? each.errorCode()
                                      : answer.errorCode())));
            });
  }

  private static Change moved(String what, @Nullable ReassignablePartition asked, Errors error) {
    return asked == null || asked.replicas() == null
        ? new Change(Deed.CANCEL_MOVE, what, "", error)
        : new Change(
            Deed.MOVE,
            what,
            " to the brokers " + asked.replicas().stream().limit(MAX_BROKERS).toList(),
            error);
  }

  private static Stream<Change> elected(
      ElectLeadersRequestData request, ElectLeadersResponseData answer) {
    String way = request.electionType() == 0 ? ", the preferred one" : ", in sync or not";
    if (answer.errorCode() != 0 && answer.replicaElectionResults().isEmpty()) {
      Errors error = Errors.forCode(answer.errorCode());
      return Stream.of(new Change(Deed.ELECT_LEADER, "partitions of all topics", way, error));
    }
    return answer.replicaElectionResults().stream()
        .flatMap(
            topic ->
                topic.partitionResult().stream()
                    .map(
                        each ->
                            new Change(
                                Deed.ELECT_LEADER,
                                Change.partition(topic.topic(), each.partitionId()),
                                way,
                                Errors.forCode(each.errorCode()))));
  }

  private static Stream<Change> ofNodes(ApiMessage request, ApiMessage answer) {
    return switch (answer) {
      case UpdateFeaturesResponseData it ->
          ((UpdateFeaturesRequestData) request)
              .featureUpdates().stream()
                  .map(
                      each ->
                          new Change(
                              Deed.SET_FEATURE,
                              "feature " + each.feature(),
                              " to " + each.maxVersionLevel(),
                              Errors.forCode(it.errorCode())));
      case UnregisterBrokerResponseData it ->
          Stream.of(
              new Change(
                  Deed.REMOVE,
                  "broker " + ((UnregisterBrokerRequestData) request).brokerId(),
                  it.errorCode()));
      case AddRaftVoterResponseData it ->
          Stream.of(
              new Change(
                  Deed.ADD,
                  "voter " + ((AddRaftVoterRequestData) request).voterId(),
                  it.errorCode()));
      case RemoveRaftVoterResponseData it ->
          Stream.of(
              new Change(
                  Deed.REMOVE,
                  "voter " + ((RemoveRaftVoterRequestData) request).voterId(),
                  it.errorCode()));
      default -> Stream.concat(UserChanges.of(request, answer), DataChanges.of(request, answer));
    };
  }
}
