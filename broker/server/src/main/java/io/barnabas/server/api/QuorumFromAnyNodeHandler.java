package io.barnabas.server.api;

import io.barnabas.net.Call;
import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.quorum.QuorumMember;
import io.barnabas.quorum.QuorumStatus;
import io.barnabas.server.forwarding.Forwarder;
import io.barnabas.settings.ClusterSettings.Voter;
import io.barnabas.world.Clock;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the active controller to describe the quorum. Without an active controller, answers with
 * this node's own view, so that an operator can ask any surviving node. Clients ask again then.
 *
 * <p>Versions 0 to 2, as {@link DescribeQuorumHandler}.
 */
final class QuorumFromAnyNodeHandler extends Handler<DescribeQuorumRequestData> {
  private static final Logger LOG = LoggerFactory.getLogger(QuorumFromAnyNodeHandler.class);

  /** The pause between two checks that the quorum still has a leader. */
  private static final long PAUSE_NANOS = 200_000_000;

  private final ControlContext context;
  private final Forwarder forwarder;
  private final DescribeQuorumHandler handler;
  private final LeaderlessQuorum leaderless;

  /**
   * For a node in a cluster of several.
   *
   * @param handler answers if the active controller is here
   */
  QuorumFromAnyNodeHandler(
      ControlContext context, Forwarder forwarder, DescribeQuorumHandler handler) {
    super(ApiKeys.DESCRIBE_QUORUM, 0, 2);
    this.context = context;
    this.forwarder = forwarder;
    this.handler = handler;
    leaderless = new LeaderlessQuorum(context.world(), context.nodeId());
  }

  @Override
  public void handle(DescribeQuorumRequestData request, Call call) {
    CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
    if (isLeaderless()) {
      answerAlone(call, answer);
    } else {
      forward(request, call, answer);
      giveUpOnceLeaderless(call, answer);
    }
    CompletableFuture<ApiMessage> _ =
        answer.whenComplete(
            (message, failure) -> {
              if (message != null) {
                call.answer(message);
              } else {
                LOG.error("A defect: the quorum could not be described", failure);
                call.close("The answer could not be made");
              }
            });
  }

  private void forward(
      DescribeQuorumRequestData request, Call call, CompletableFuture<ApiMessage> answer) {
    EnclosedRequest enclosed =
        new EnclosedRequest(api(), call.version(), 0, call.clientId(), request);
    CompletableFuture<ApiMessage> _ =
        forwarder
            .forward(handler, enclosed, call.client())
            .whenComplete(
                (message, failure) -> {
                  if (message == null) {
                    answer.completeExceptionally(failure);
                  } else if (isFromController(message)) {
                    answer.complete(message);
                  } else {
                    answerAlone(call, answer);
                  }
                });
  }

  private boolean isLeaderless() {
    return context.controller().leadership().leaderId().isEmpty();
  }

  /** Checks the leader at intervals, until the request has an answer. */
  private void giveUpOnceLeaderless(Call call, CompletableFuture<ApiMessage> answer) {
    Clock.Timer _ =
        context.world().clock().schedule(PAUSE_NANOS, () -> lookForLeader(call, answer));
  }

  /** Probes the leader, because an observer is not told when its leader is gone. */
  private void lookForLeader(Call call, CompletableFuture<ApiMessage> answer) {
    if (answer.isDone()) {
      return;
    }
    OptionalInt leader = context.controller().leadership().leaderId();
    CompletableFuture<Void> _ =
        leaderless
            .reachable(known())
            .thenAccept(
                found -> {
                  if (leader.isPresent() && found.contains(leader.getAsInt())) {
                    giveUpOnceLeaderless(call, answer);
                  } else {
                    answerAlone(call, answer);
                  }
                });
  }

  private void answerAlone(Call call, CompletableFuture<ApiMessage> answer) {
    CompletableFuture<Void> _ =
        leaderless.answer(known(), call.version()).thenAccept(answer::complete);
  }

  private static boolean isFromController(ApiMessage answer) {
    Errors error = Errors.forCode(((DescribeQuorumResponseData) answer).errorCode());
    return error != Errors.NOT_CONTROLLER && error != Errors.REQUEST_TIMED_OUT;
  }

  private LeaderlessQuorum.Known known() {
    QuorumStatus status = context.controller().quorumStatus();
    return new LeaderlessQuorum.Known(
        Errors.NOT_CONTROLLER,
        "Node %s knows of no active controller.".formatted(context.nodeId()),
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
