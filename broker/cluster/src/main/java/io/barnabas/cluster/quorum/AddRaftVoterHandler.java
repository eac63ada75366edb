package io.barnabas.cluster.quorum;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.cluster.quorum.RaftVoters.Refusal;
import io.barnabas.control.Controller;
import io.barnabas.net.Call;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.world.World;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles AddRaftVoter, which turns an observer of the metadata quorum into a voter.
 *
 * <p>Versions 0 to 1. Version 1 allows a response before the change is committed, but this handler
 * always waits. The quorum ignores the addresses in the request, because it already has the node's
 * address.
 */
final class AddRaftVoterHandler extends Handler<AddRaftVoterRequestData> {
  private final World world;
  private final Controller controller;

  AddRaftVoterHandler(World world, Controller controller) {
    super(ApiKeys.ADD_RAFT_VOTER, 0, 1);
    this.world = world;
    this.controller = controller;
  }

  @Override
  public void handle(AddRaftVoterRequestData request, Call call) {
    Optional<Refusal> refusal = refusal(request);
    if (refusal.isPresent()) {
      call.respond(toResponse(refusal.get().error(), refusal.get().message()));
      return;
    }
    AddRaftVoterRequestData.Listener address = request.listeners().iterator().next();
    QuorumMember voter =
        new QuorumMember(
            request.voterId(),
            RaftVoters.uuid(request.voterDirectoryId()),
            address.host(),
            address.port());
    RaftVoters.respond(
        call,
        Futures.within(world, request.timeoutMs(), controller.addVoter(voter)),
        AddRaftVoterHandler::toResponse);
  }

  private Optional<Refusal> refusal(AddRaftVoterRequestData request) {
    Optional<Refusal> refusal =
        RaftVoters.refusal(
            controller, request.clusterId(), request.voterId(), request.voterDirectoryId(), "Add");
    if (refusal.isPresent()) {
      return refusal;
    }
    if (request.listeners().isEmpty()) {
      return Optional.of(
          new Refusal(
              Errors.INVALID_REQUEST, "Add voter request didn't include the voter's endpoints"));
    }
    // A standalone node has no registered controllers. Its quorum refuses the request with a
    // clearer message.
    Set<Integer> controllers = controller.image().controllers().keySet();
    if (!controllers.isEmpty() && !controllers.contains(request.voterId())) {
      return Optional.of(
          new Refusal(
              Errors.INVALID_REQUEST,
              ("Node %s is not known as a controller: a voter needs the controller role in"
                      + " process.roles, and must be running")
                  .formatted(request.voterId())));
    }
    // The quorum could replace a voter's old directory ID, but Kafka requires the old voter to be
    // removed first.
    boolean known =
        controller.quorumStatus().voters().stream()
            .map(QuorumStatus.Progress::member)
            .anyMatch(voter -> voter.nodeId() == request.voterId());
    return known
        ? Optional.of(
            new Refusal(
                Errors.DUPLICATE_VOTER,
                "The voter id %s is already part of the set of voters"
                    .formatted(request.voterId())))
        : Optional.empty();
  }

  private static ApiMessage toResponse(Errors error, String message) {
    return new AddRaftVoterResponseData()
        .setErrorCode(error.code())
        .setErrorMessage(error == Errors.NONE ? null : message);
  }
}
