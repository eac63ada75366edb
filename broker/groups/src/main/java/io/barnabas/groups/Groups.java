package io.barnabas.groups;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Futures;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.net.Call;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** The handlers' access to the coordinator of groups. */
public record Groups(Coordinator<GroupsState, GroupCommand> coordinator) {
  /**
   * Checks the ACLs, submits a command to the group's coordinator on this node, and responds to the
   * call with the result.
   *
   * @param operation the operation that the client must be allowed on the group
   * @param refusal builds the error response if the command is not authorized or fails
   */
  <A extends ApiMessage> void submitAndRespond(
      Call call,
      AclOperation operation,
      String group,
      GroupCommand command,
      Function<A, ApiMessage> response,
      Function<Errors, ApiMessage> refusal) {
    if (AccessChecks.allowsGroup(call, operation, group)) {
      respond(
          call,
          coordinator.submit(group, command, call.client().heapLimitKey()),
          response,
          refusal);
    } else {
      call.respond(refusal.apply(Errors.GROUP_AUTHORIZATION_FAILED));
    }
  }

  <A extends ApiMessage> void respond(
      Call call,
      CompletableFuture<A> decided,
      Function<A, ApiMessage> response,
      Function<Errors, ApiMessage> refusal) {
    // A member may wait minutes for a rebalance, so a node that shuts down responds with
    // NOT_COORDINATOR at once.
    call.onDrain(
        () -> decided.completeExceptionally(new NotCoordinatorException("The node stops")));
    Futures.respond(call, decided, response, refusal);
  }

  public static GroupCommand.Client client(Call call) {
    return new GroupCommand.Client(
        call.clientId(), "/" + call.client().remoteAddress().getAddress().getHostAddress());
  }

  /**
   * Applies the reader to the replicated state of the {@code __consumer_offsets} partition that
   * stores the group. Throws an {@code ApiException} if this node is not the group's coordinator or
   * is still loading.
   */
  <R> R read(String group, Function<GroupsState, R> reader) {
    return coordinator.read(group, reader);
  }
}
