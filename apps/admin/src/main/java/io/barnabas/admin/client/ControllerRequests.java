package io.barnabas.admin.client;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.units.Times;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.balancer.BalancerReport;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;

/**
 * Sends operators' requests about the balancer and about mirrors to the active controller. Both
 * kinds travel in Kafka's AlterPartitionReassignments API.
 */
public record ControllerRequests(Reports reports) {
  private static final int DECISION_LIMIT_MS = 4_000;
  private static final int RESPONSE_LIMIT_MS = 5_000;
  private static final long PAUSE_MS = 100;

  /**
   * How long a request is retried, or its effect awaited. It is long enough for the election of a
   * new active controller.
   */
  private static final long RETRY_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final Set<Errors> RETRIABLE_ERRORS =
      EnumSet.of(Errors.NOT_CONTROLLER, Errors.REQUEST_TIMED_OUT);

  /**
   * Sends a request, and retries for up to 20 seconds until an active controller has accepted or
   * refused it. The requests are idempotent.
   */
  public AlterPartitionReassignmentsResponseData send(
      AlterPartitionReassignmentsRequestData request) {
    var builder =
        new AlterPartitionReassignmentsRequest.Builder(request.setTimeoutMs(DECISION_LIMIT_MS));
    for (long began = Times.nanos(); Times.nanos() - began < RETRY_LIMIT_NANOS; ) {
      Responses<BalancerReport> any = reports.askAny(BalancerQuery.page(0, 0));
      Optional<AlterPartitionReassignmentsResponseData> decided =
          any.byNode().keySet().stream()
              .findFirst()
              .flatMap(node -> reports.request(node, builder, RESPONSE_LIMIT_MS))
              .map(response -> ((AlterPartitionReassignmentsResponse) response).data())
              .filter(response -> !RETRIABLE_ERRORS.contains(Errors.forCode(response.errorCode())));
      if (decided.isPresent()) {
        Errors error = Errors.forCode(decided.get().errorCode());
        if (error != Errors.NONE) {
          throw error.exception(decided.get().errorMessage());
        }
        return decided.get();
      }
      Blocking.sleep(PAUSE_MS);
    }
    throw new AdminException(
        "No active controller has confirmed the request. See 'barnabas cluster status'.");
  }

  /**
   * Polls the state until it shows the effect of an accepted request, and returns that state.
   * Throws after 20 seconds.
   */
  public static <T> T awaitEffect(Supplier<T> state, Predicate<T> isShown) {
    long began = Times.nanos();
    for (T now = state.get(); ; now = state.get()) {
      if (isShown.test(now)) {
        return now;
      } else if (Times.nanos() - began > RETRY_LIMIT_NANOS) {
        throw new AdminException(
            "The active controller accepted the request, but the brokers do not show its effect."
                + " See 'barnabas events'.");
      }
      Blocking.sleep(PAUSE_MS);
    }
  }
}
