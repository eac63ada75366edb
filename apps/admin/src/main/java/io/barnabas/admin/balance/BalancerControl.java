package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.client.Answers;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.metadata.moves.BalancerRequest;
import io.barnabas.reports.balancer.BalancerQuery;
import io.barnabas.reports.balancer.BalancerReport;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsResponse;

/** An operator's requests to the balancer. Each returns the balancer's state afterwards. */
public record BalancerControl(Reports reports) {
  private static final int DECISION_LIMIT_MS = 4_000;
  private static final int RESPONSE_LIMIT_MS = 5_000;
  private static final long PAUSE_MS = 100;

  /** Long enough for the election of a new active controller. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final Set<Errors> PASSING =
      EnumSet.of(Errors.NOT_CONTROLLER, Errors.REQUEST_TIMED_OUT);

  /** No move begins any more. Running moves go on. */
  public BalancerView pause() {
    return change(new BalancerRequest.Pause(), BalancerView::isPaused);
  }

  public BalancerView resume() {
    return change(new BalancerRequest.Resume(), view -> !view.isPaused());
  }

  /** Drops the queued moves, undoes the running ones, and pauses. */
  public BalancerView cancel() {
    return change(new BalancerRequest.Cancel(), view -> view.isPaused() && view.queued() == 0);
  }

  public BalancerView maintenance(int node, boolean isOn) {
    if (reports.brokers().stream().noneMatch(broker -> broker.id() == node)) {
      throw new AdminException("The cluster has no broker %s.".formatted(node));
    }
    return change(
        new BalancerRequest.Maintenance(node, isOn),
        view -> view.maintenanceOf(node).isPresent() == isOn);
  }

  private BalancerView change(BalancerRequest request, Predicate<BalancerView> isShown) {
    // An older controller would ignore the request, and report success.
    BalancerView _ = state();
    var _ = send(request.addTo(new AlterPartitionReassignmentsRequestData()));
    long began = System.nanoTime();
    for (BalancerView view = state(); ; view = state()) {
      if (isShown.test(view)) {
        return view;
      } else if (System.nanoTime() - began > PATIENCE_NANOS) {
        throw new AdminException(
            "The active controller accepted the request, but no broker shows its effect. See"
                + " 'barnabas events'.");
      }
      Blocking.sleep(PAUSE_MS);
    }
  }

  private BalancerView state() {
    return BalancerView.read(reports, BalancerQuery.page(0, 0))
        .orElseThrow(
            () ->
                new AdminException(
                    "The cluster has no balancer: that needs Barnabas at %s %s."
                        .formatted(Features.RELEASE, ReleaseLevels.BALANCER)));
  }

  /** Sends a request until an active controller has decided it. Repeating one does no harm. */
  AlterPartitionReassignmentsResponseData send(AlterPartitionReassignmentsRequestData request) {
    var builder =
        new AlterPartitionReassignmentsRequest.Builder(request.setTimeoutMs(DECISION_LIMIT_MS));
    for (long began = System.nanoTime(); System.nanoTime() - began < PATIENCE_NANOS; ) {
      Answers<BalancerReport> any = reports.askAny(BalancerQuery.page(0, 0));
      Optional<AlterPartitionReassignmentsResponseData> decided =
          any.byNode().keySet().stream()
              .findFirst()
              .flatMap(node -> reports.request(node, builder, RESPONSE_LIMIT_MS))
              .map(response -> ((AlterPartitionReassignmentsResponse) response).data())
              .filter(response -> !PASSING.contains(Errors.forCode(response.errorCode())));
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
}
