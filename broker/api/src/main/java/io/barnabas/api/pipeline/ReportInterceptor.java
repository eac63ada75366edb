package io.barnabas.api.pipeline;

import io.barnabas.reports.tags.TaggedField;
import io.barnabas.api.Feature;
import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.reports.ReportFields;
import io.barnabas.world.World;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.jspecify.annotations.Nullable;

/**
 * Adds a report to the response of a DescribeCluster request that carries a query. Until the first
 * query, no class of the reports is loaded.
 */
final class ReportInterceptor extends Handler<DescribeClusterRequestData> {
  private final World world;
  private final Quotas quotas;
  private final List<Feature> features;
  private final ApiHandler<DescribeClusterRequestData> next;
  private final AtomicReference<@Nullable ReportService> shared = new AtomicReference<>();

  /** Has its own threads and places, so that neither kind of query delays the other. */
  private final AtomicReference<@Nullable ReportService> ofNodes = new AtomicReference<>();

  ReportInterceptor(
      World world,
      Quotas quotas,
      List<Feature> features,
      ApiHandler<DescribeClusterRequestData> next) {
    super(next);
    this.world = world;
    this.quotas = quotas;
    this.features = features;
    this.next = next;
  }

  @Override
  public void handle(DescribeClusterRequestData request, Call call) {
    if (!TaggedField.OPERATION_NAME.isIn(request)) {
      next.handle(request, call);
      return;
    }
    next.handle(
        request,
        new InterceptedCall(
            call,
            response ->
                serviceFor(request, call)
                    .answer(request, (DescribeClusterResponseData) response, call)));
  }

  private ReportService serviceFor(DescribeClusterRequestData request, Call call) {
    ReportService usual = started(shared);
    return usual.isForNodes(request) && call.access().mayBeNode() ? started(ofNodes) : usual;
  }

  private ReportService started(AtomicReference<@Nullable ReportService> service) {
    return Objects.requireNonNull(
        service.updateAndGet(
            known -> known == null ? new ReportService(world, quotas, features) : known));
  }
}
