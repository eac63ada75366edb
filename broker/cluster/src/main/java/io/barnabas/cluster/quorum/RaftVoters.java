package io.barnabas.cluster.quorum;

import io.barnabas.control.Controller;
import io.barnabas.control.FutureFailures;
import io.barnabas.net.Call;
import io.barnabas.quorum.MembershipException;
import io.barnabas.quorum.NotLeadingException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The common parts of adding and removing a voter. */
final class RaftVoters {
  record Refusal(Errors error, String message) {}

  private RaftVoters() {}

  /**
   * Validates an AddRaftVoter or RemoveRaftVoter request before it is passed to the quorum. Returns
   * the error, or empty if the request may proceed.
   */
  static Optional<Refusal> refusal(
      Controller controller,
      @Nullable String clusterId,
      int voterId,
      Uuid directoryId,
      String what) {
    if (clusterId != null && !clusterId.equals(controller.image().clusterId())) {
      return Optional.of(
          new Refusal(
              Errors.INCONSISTENT_CLUSTER_ID,
              "This is not the cluster %s but %s"
                  .formatted(clusterId, controller.image().clusterId())));
    }
    if (!controller.isActive()) {
      return Optional.of(new Refusal(Errors.NOT_CONTROLLER, Errors.NOT_CONTROLLER.message()));
    }
    if (voterId < 0 || directoryId.equals(Uuid.ZERO_UUID)) {
      return Optional.of(
          new Refusal(
              Errors.INVALID_REQUEST,
              "%s voter request didn't include a valid voter".formatted(what)));
    }
    return Optional.empty();
  }

  static UUID uuid(Uuid id) {
    return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  /** Sends the response when the change of the voters has succeeded or failed. */
  static void respond(
      Call call, CompletableFuture<Void> change, BiFunction<Errors, String, ApiMessage> response) {
    CompletableFuture<Void> _ =
        change.whenComplete((done, failure) -> {
          if (failure == null) {
            call.respond(response.apply(Errors.NONE, ""));
          } else {
            Refusal refusal = refusal(failure);
            call.respond(response.apply(refusal.error(), refusal.message()));
          }
        });
  }

  private static Refusal refusal(Throwable failure) {
    Throwable cause = FutureFailures.cause(failure);
    String message = String.valueOf(cause.getMessage());
    return switch (cause) {
      case MembershipException refused ->
          new Refusal(
              switch (refused.reason()) {
                case DUPLICATE_VOTER -> Errors.DUPLICATE_VOTER;
                case VOTER_NOT_FOUND -> Errors.VOTER_NOT_FOUND;
                case NOT_NOW -> Errors.REQUEST_TIMED_OUT;
                case BOUNDS -> Errors.INVALID_REQUEST;
              },
              message);
      case NotLeadingException _ -> new Refusal(Errors.NOT_CONTROLLER, message);
      default -> new Refusal(Errors.REQUEST_TIMED_OUT, message);
    };
  }
}
