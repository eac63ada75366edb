package io.barnabas.queues.group;

import io.barnabas.api.Handler;
import io.barnabas.net.Call;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * DeleteShareGroupOffsets, version 0: deletes the state of whole topics in a share group without
 * members.
 */
final class DeleteShareGroupOffsetsHandler extends Handler<DeleteShareGroupOffsetsRequestData> {
  private final ShareGroups groups;

  DeleteShareGroupOffsetsHandler(ShareGroups groups) {
    super(ApiKeys.DELETE_SHARE_GROUP_OFFSETS, 0, 0);
    this.groups = groups;
  }

  @Override
  public void handle(DeleteShareGroupOffsetsRequestData request, Call call) {
    String id = request.groupId();
    Errors error = groups.check(call, AclOperation.DELETE, id);
    if (error != Errors.NONE) {
      call.respond(refusal(error));
      return;
    }
    Map<String, Boolean> mayRead = new LinkedHashMap<>();
    request
        .topics()
        .forEach(it ->
            mayRead.computeIfAbsent(
                it.topicName(),
                name -> call.access().allows(AclOperation.READ, ResourceType.TOPIC, name)));
    Set<Uuid> stored;
    try {
      stored = groups.coordinator().readNewest(id, state -> ShareReads.topics(state, id).keySet());
    } catch (ApiException e) {
      call.respond(refusal(Errors.forException(e)));
      return;
    }
    var results =
        mayRead.entrySet().stream().map(it -> check(it.getKey(), it.getValue(), stored)).toList();
    var response = new DeleteShareGroupOffsetsResponseData().setResponses(results);
    if (results.stream()
        .allMatch(it -> it.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code())) {
      call.respond(response);
    } else {
      List<Uuid> topics =
          results.stream()
              .filter(it -> it.errorCode() == Errors.NONE.code())
              .map(it -> it.topicId())
              .toList();
      var command = new ShareCommand.DeleteOffsets(id, topics, groups.clients().apply(call));
      groups.submitOffsetChange(
          call, id, command, response, DeleteShareGroupOffsetsHandler::refusal);
    }
  }

  private DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic check(
      String name, boolean mayRead, Set<Uuid> stored) {
    var result =
        new DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic()
            .setTopicName(name);
    if (!mayRead) {
      Errors error = Errors.TOPIC_AUTHORIZATION_FAILED;
      return result.setErrorCode(error.code()).setErrorMessage(error.message());
    }
    Uuid id = groups.coordinator().image().topicIds().get(name);
    return id != null && stored.contains(id)
        ? result.setTopicId(id)
        : result
            .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
            .setErrorMessage(
                id == null
                    ? "The topic does not exist."
                    : "The group has no offsets for the topic.");
  }

  private static ApiMessage refusal(Errors error) {
    return new DeleteShareGroupOffsetsResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }
}
