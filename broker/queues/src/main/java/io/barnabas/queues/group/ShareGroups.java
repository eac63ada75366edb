package io.barnabas.queues.group;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Feature;
import io.barnabas.api.Futures;
import io.barnabas.api.Route;
import io.barnabas.api.audit.Auditor;
import io.barnabas.coordinator.runtime.Coordinator;
import io.barnabas.groups.state.GroupCommand;
import io.barnabas.groups.state.GroupsState;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Features;
import io.barnabas.net.Call;
import io.barnabas.queues.state.ShareStateStore;
import io.barnabas.replica.manager.Replicas;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The feature that serves the group coordinator's APIs for share groups, and gives their handlers
 * access to the coordinator.
 *
 * @param clients gives the client ID and host of a request's sender
 */
public record ShareGroups(
    Coordinator<GroupsState, GroupCommand> coordinator,
    Supplier<ClusterImage> images,
    ShareStateStore store,
    Replicas replicas,
    Function<Call, GroupCommand.Client> clients)
    implements Feature {
  @Override
  public List<Route<?>> routes() {
    Auditor auditor = new ShareOffsetChanges();
    return List.of(
        Route.local(new ShareGroupHeartbeatHandler(this)),
        Route.local(new ShareGroupDescribeHandler(this)),
        Route.local(new DescribeShareGroupOffsetsHandler(this, store, replicas)),
        Route.local(new AlterShareGroupOffsetsHandler(this)).audited(auditor),
        Route.local(new DeleteShareGroupOffsetsHandler(this)).audited(auditor));
  }

  /**
   * Checks that share groups are enabled, that the client is allowed the operation on the group,
   * and that the group ID is not empty. Returns the error or NONE.
   */
  Errors check(Call call, AclOperation operation, String group) {
    if (Features.shareVersion(images.get()) < 1) {
      return Errors.UNSUPPORTED_VERSION;
    } else if (!AccessChecks.allowsGroup(call, operation, group)) {
      return Errors.GROUP_AUTHORIZATION_FAILED;
    }
    return group.isEmpty() ? Errors.INVALID_GROUP_ID : Errors.NONE;
  }

  /**
   * Submits a reset or deletion of a share group's offsets to the coordinator. Sends the prepared
   * response if it succeeds, and the refusal otherwise.
   */
  void submitOffsetChange(
      Call call,
      String group,
      GroupCommand command,
      ApiMessage response,
      Function<Errors, ApiMessage> refusal) {
    CompletableFuture<Errors> decided =
        coordinator.submit(group, command, call.client().heapLimitKey());
    call.onDrain(() -> decided.complete(Errors.COORDINATOR_NOT_AVAILABLE));
    Futures.respond(
        call, decided, error -> error == Errors.NONE ? response : refusal.apply(error), refusal);
  }
}
