package io.barnabas.cluster.quorum;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.control.Controller;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.settings.ClusterSettings.Voter;
import io.barnabas.world.Clock;
import io.barnabas.world.World;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Forwards DescribeQuorum to the active controller. If there is none, responds with a retriable
 * error and this node's own view of the quorum, so that an operator can ask any surviving node.
 *
 * <p>Versions 0 to 2, like {@link DescribeQuorumHandler}.
 */
final class QuorumFromAnyNodeHandler extends Handler<DescribeQuorumRequestData> {
  /** The pause between two checks that the quorum still has a leader. */
  private static final long PAUSE_NANOS = 200_000_000;

  /**
   * The maximum number of leader checks for one request. It ends the checks if a bug has closed the
   * call without a response.
   */
  private static final int MAX_CHECKS = 300;

  private final World world;
  private final Controller controller;
  private final int nodeId;
  private final ApiHandler<DescribeQuorumRequestData> next;
  private final LeaderlessQuorum leaderless;

  /**
   * For a node in a cluster of several.
   *
   * @param next forwards the request to the active controller
   */
  QuorumFromAnyNodeHandler(
      World world, Controller controller, int nodeId, ApiHandler<DescribeQuorumRequestData> next) {
    super(next);
    this.world = world;
    this.controller = controller;
    this.nodeId = nodeId;
    this.next = next;
    leaderless = new LeaderlessQuorum(world, nodeId);
  }

  @Override
  public void handle(DescribeQuorumRequestData request, Call call) {
    CompletableFuture<ApiMessage> result = new CompletableFuture<>();
    if (isLeaderless()) {
      respondLocally(call, result);
    } else {
      forward(request, call, result);
      scheduleLeaderCheck(call, result, MAX_CHECKS);
    }
    Futures.respond(call, result);
  }

  private void forward(
      DescribeQuorumRequestData request, Call call, CompletableFuture<ApiMessage> result) {
    next.handle(
        request,
        new InterceptedCall(
            call,
            response -> {
              if (isFromController(response)) {
                result.complete(response);
              } else {
                respondLocally(call, result);
              }
            }));
  }

  private boolean isLeaderless() {
    return controller.leadership().leaderId().isEmpty();
  }

  /**
   * Schedules the next check that the quorum's leader is still reachable while a forwarded request
   * is pending.
   *
   * @param left the number of checks that may still be made
   */
  private void scheduleLeaderCheck(Call call, CompletableFuture<ApiMessage> result, int left) {
    Clock.Timer _ =
        world.clock().schedule(PAUSE_NANOS, () -> checkLeaderReachable(call, result, left));
  }

  /**
   * Probes the quorum's leader, and responds with this node's own view if the leader is
   * unreachable. Otherwise schedules another check. The probe is needed because an observer is not
   * notified when its leader fails.
   */
  private void checkLeaderReachable(Call call, CompletableFuture<ApiMessage> result, int left) {
    if (result.isDone() || left == 0) {
      return;
    }
    OptionalInt leader = controller.leadership().leaderId();
    CompletableFuture<Void> _ =
        leaderless
            .probeReachableVoters(localQuorumView())
            .thenAccept(found -> {
              if (leader.isPresent() && found.contains(leader.getAsInt())) {
                scheduleLeaderCheck(call, result, left - 1);
              } else {
                respondLocally(call, result);
              }
            });
  }

  private void respondLocally(Call call, CompletableFuture<ApiMessage> result) {
    CompletableFuture<Void> _ =
        leaderless.response(localQuorumView(), call.version()).thenAccept(result::complete);
  }

  private static boolean isFromController(ApiMessage response) {
    Errors error = Errors.forCode(((DescribeQuorumResponseData) response).errorCode());
    return error != Errors.NOT_CONTROLLER && error != Errors.REQUEST_TIMED_OUT;
  }

  private LeaderlessQuorum.LocalView localQuorumView() {
    QuorumStatus status = controller.quorumStatus();
    return new LeaderlessQuorum.LocalView(
        Errors.NOT_CONTROLLER,
        "Node %s knows of no active controller.".formatted(nodeId),
        status.leadership().epoch(),
        status.voters().stream()
            .map(QuorumStatus.Progress::member)
            .map(QuorumFromAnyNodeHandler::voter)
            .toList());
  }

  private static Voter voter(QuorumMember member) {
    return new Voter(member.nodeId(), member.host(), member.port());
  }
}
