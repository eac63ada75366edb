package io.barnabas.admin.mirror;

import io.barnabas.admin.client.ControllerRequests;
import io.barnabas.admin.client.Reports;
import io.barnabas.metadata.Mirror;
import io.barnabas.mirror.commands.MirrorRequest;
import io.barnabas.reports.mirror.MirrorsReport;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;

/** An operator's requests to mirrors. Each returns when the brokers show its effect. */
public record MirrorControl(Reports reports) {
  public MirrorView create(Mirror mirror) {
    // Without this, Apache Kafka would get the credentials, ignore them, and report success.
    List<MirrorView> _ = find(mirror.name());
    return send(new MirrorRequest.Create(mirror), found -> !found.isEmpty()).getFirst();
  }

  public MirrorView update(MirrorRequest.Update update) {
    return change(
        update,
        view ->
            update.bootstrapServers().map(view.source()::equals).orElse(true)
                && update.topics().map(view.selection()::equals).orElse(true)
                && update.bytesPerSecond().map(it -> it == view.bytesPerSecond()).orElse(true));
  }

  public MirrorView pause(String name) {
    return change(new MirrorRequest.Pause(name), MirrorView::isPaused);
  }

  public MirrorView resume(String name) {
    return change(new MirrorRequest.Resume(name), view -> !view.isPaused());
  }

  public MirrorView cancelPromotion(String name) {
    return change(
        new MirrorRequest.CancelPromotion(name),
        view ->
            view.topics().stream()
                .noneMatch(it -> it.promotion() == MirrorsReport.Promotion.PLANNED));
  }

  /** Deletes a mirror, and returns its state from before the deletion. */
  public MirrorView delete(String name) {
    MirrorView before = Mirrors.named(reports, name);
    List<MirrorView> _ = send(new MirrorRequest.Delete(name), List::isEmpty);
    return before;
  }

  MirrorView change(MirrorRequest request, Predicate<MirrorView> isShown) {
    MirrorView _ = Mirrors.named(reports, request.name());
    return send(request, found -> found.stream().anyMatch(isShown)).getFirst();
  }

  private List<MirrorView> send(MirrorRequest request, Predicate<List<MirrorView>> isShown) {
    var _ =
        new ControllerRequests(reports)
            .send(request.addTo(new AlterPartitionReassignmentsRequestData()));
    return ControllerRequests.awaitEffect(() -> find(request.name()), isShown);
  }

  private List<MirrorView> find(String name) {
    return Mirrors.read(reports, Mirrors.query(name)).mirrors();
  }
}
