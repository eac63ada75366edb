package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.control.FutureFailures;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.net.Call;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DeleteGroups, versions 0 to 3, which deletes groups that have no members, along with
 * their offsets or share state. Version 1 adds a throttle time, 2 the compact encoding, 3 error
 * messages.
 */
final class DeleteGroupsHandler extends Handler<DeleteGroupsRequestData> {
  private final Groups groups;

  DeleteGroupsHandler(Groups groups) {
    super(ApiKeys.DELETE_GROUPS, 0, 3);
    this.groups = groups;
  }

  @Override
  public void handle(DeleteGroupsRequestData request, Call call) {
    Map<String, CompletableFuture<Errors>> deletions = new LinkedHashMap<>();
    for (String group : request.groupsNames()) {
      deletions.computeIfAbsent(
          group,
          name ->
              AccessChecks.allowsGroup(call, AclOperation.DELETE, name)
                  ? delete(name)
                  : CompletableFuture.completedFuture(Errors.GROUP_AUTHORIZATION_FAILED));
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(deletions.values().toArray(CompletableFuture[]::new));
    Futures.respond(call, all, _ -> buildResponse(deletions), error -> buildResponse(deletions));
  }

  private CompletableFuture<Errors> delete(String group) {
    return group.isEmpty()
        ? CompletableFuture.completedFuture(Errors.INVALID_GROUP_ID)
        : groups
            .coordinator()
            .<Errors>submit(group, new GroupCommand.DeleteGroup(group))
            .exceptionally(FutureFailures::error);
  }

  private static DeleteGroupsResponseData buildResponse(
      Map<String, CompletableFuture<Errors>> deletions) {
    DeleteGroupsResponseData response = new DeleteGroupsResponseData();
    deletions.forEach((group, outcome) ->
        response
            .results()
            .add(new DeletableGroupResult().setGroupId(group).setErrorCode(outcome.join().code())));
    return response;
  }
}
