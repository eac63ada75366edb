package io.barnabas.admin.balance;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.client.ControllerRequests;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.BalancerView;
import io.barnabas.balancer.moves.BalancerRequest;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.ReleaseLevels;
import io.barnabas.reports.balancer.BalancerQuery;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;

/** An operator's requests to the balancer. Each returns the balancer's state afterwards. */
public record BalancerControl(Reports reports) {
  /** Pauses the balancer, so that it starts no new moves. Running moves continue. */
  public BalancerView pause() {
    return change(new BalancerRequest.Pause(), BalancerView::isPaused);
  }

  public BalancerView resume() {
    return change(new BalancerRequest.Resume(), view -> !view.isPaused());
  }

  /** Discards the queued moves, reverts the running ones, and pauses the balancer. */
  public BalancerView cancel() {
    return change(new BalancerRequest.Cancel(), view -> view.isPaused() && view.queued() == 0);
  }

  public BalancerView setMaintenance(int node, boolean isOn) {
    String unknown = "The cluster has no broker %s, and no such controller.".formatted(node);
    if (node < 0) {
      throw new AdminException(unknown);
    }
    try {
      return change(
          new BalancerRequest.Maintenance(node, isOn),
          view -> view.maintenanceOf(node).isPresent() == isOn);
    } catch (BrokerIdNotRegisteredException e) {
      throw new AdminException(unknown, e);
    }
  }

  private BalancerView change(BalancerRequest request, Predicate<BalancerView> isShown) {
    // Fails if the cluster has no balancer. An older controller would ignore the request, and
    // report success.
    BalancerView _ = state();
    var _ =
        new ControllerRequests(reports)
            .send(request.addTo(new AlterPartitionReassignmentsRequestData()));
    return ControllerRequests.awaitEffect(this::state, isShown);
  }

  private BalancerView state() {
    return BalancerView.read(reports, BalancerQuery.page(0, 0))
        .orElseThrow(() ->
            new AdminException(
                "The cluster has no balancer: that needs Barnabas at %s %s."
                    .formatted(Features.RELEASE, ReleaseLevels.BALANCER)));
  }
}
