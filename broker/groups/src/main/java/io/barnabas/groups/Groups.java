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
   * Submits a command to this node's coordinator of a group, and responds with the outcome.
   *
   * @param operation the ACLs must allow it on the group
   * @param refusal the response if there is no outcome
   */
  <A extends ApiMessage> void decide(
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
    // Members may wait minutes for each other, so a stopping node sends them away.
    call.onDrain(
        () -> decided.completeExceptionally(new NotCoordinatorException("The node stops")));
    Futures.respond(call, decided, response, refusal);
  }

  public static GroupCommand.Client client(Call call) {
    return new GroupCommand.Client(
        call.clientId(), "/" + call.client().remoteAddress().getAddress().getHostAddress());
  }

  /** Reads the state of a group's partition. Fails as {@link Coordinator#read} does. */
  <R> R read(String group, Function<GroupsState, R> reader) {
    return coordinator.read(group, reader);
  }
}
