package io.barnabas.api.pipeline;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.api.audit.AuditLog;
import io.barnabas.api.audit.Auditor;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Audits the changes that a request makes. Runs on the node that has the client's connection, and
 * so knows the client's address.
 */
final class AuditInterceptor<Q extends ApiMessage> extends Handler<Q> {
  private final Auditor auditor;
  private final AuditLog log;
  private final Supplier<ClusterImage> images;
  private final ApiHandler<Q> next;

  AuditInterceptor(
      Auditor auditor, AuditLog log, Supplier<ClusterImage> images, ApiHandler<Q> next) {
    super(next);
    this.auditor = auditor;
    this.log = log;
    this.images = images;
    this.next = next;
  }

  @Override
  public void handle(Q request, Call call) {
    if (!auditor.covers(request, call)) {
      next.handle(request, call);
      return;
    }
    ClusterImage before = images.get();
    next.handle(
        request,
        new InterceptedCall(
            call,
            response -> {
              log.logChanges(
                  call.client(), api(), auditor.changesWithinLimits(request, response, before));
              call.respond(response);
            }));
  }
}
