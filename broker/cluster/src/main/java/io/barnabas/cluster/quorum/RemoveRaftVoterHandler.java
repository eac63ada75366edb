package io.barnabas.cluster.quorum;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.cluster.quorum.RaftVoters.Refusal;
import io.barnabas.control.Controller;
import io.barnabas.net.Call;
import io.barnabas.world.World;
import java.util.Optional;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles RemoveRaftVoter, which turns a voter into an observer. If the voter is the quorum's
 * leader, it transfers leadership before it is removed.
 *
 * <p>Version 0.
 */
final class RemoveRaftVoterHandler extends Handler<RemoveRaftVoterRequestData> {
  /** How long the handler waits for the removal, since RemoveRaftVoter has no timeout field. */
  private static final int TIMEOUT_MS = 30_000;

  private final World world;
  private final Controller controller;

  RemoveRaftVoterHandler(World world, Controller controller) {
    super(ApiKeys.REMOVE_RAFT_VOTER, 0, 0);
    this.world = world;
    this.controller = controller;
  }

  @Override
  public void handle(RemoveRaftVoterRequestData request, Call call) {
    Optional<Refusal> refusal =
        RaftVoters.refusal(
            controller,
            request.clusterId(),
            request.voterId(),
            request.voterDirectoryId(),
            "Remove");
    if (refusal.isPresent()) {
      call.respond(toResponse(refusal.get().error(), refusal.get().message()));
      return;
    }
    RaftVoters.respond(
        call,
        Futures.within(
            world,
            TIMEOUT_MS,
            controller.removeVoter(request.voterId(), RaftVoters.uuid(request.voterDirectoryId()))),
        RemoveRaftVoterHandler::toResponse);
  }

  private static ApiMessage toResponse(Errors error, String message) {
    return new RemoveRaftVoterResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(error == Errors.NONE ? null : message);
  }
}
