package io.barnabas.server.api;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Audits the changes that a request makes. Runs on the node that has the client's connection, and
 * so knows the client's address.
 */
final class AuditedHandler<Q extends ApiMessage> extends Handler<Q> {
  private final Auditor auditor;
  private final AuditLog log;
  private final Supplier<ClusterImage> images;
  private final ApiHandler<Q> next;

  AuditedHandler(Auditor auditor, AuditLog log, Supplier<ClusterImage> images, ApiHandler<Q> next) {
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
        new AnsweringCall(
            call,
            response -> {
              log.answered(call.client(), api(), auditor.list(request, response, before));
              call.answer(response);
            }));
  }
}
