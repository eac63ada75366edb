package io.barnabas.server.api;

import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Has another handler carry out a client's request, and logs the changes. Runs on the node that has
 * the client's connection, and so knows the client's address.
 */
record AuditedHandler<Q extends ApiMessage>(ApiHandler<Q> handler, ControlContext context)
    implements ApiHandler<Q> {
  @Override
  public ApiKeys api() {
    return handler.api();
  }

  @Override
  public short oldestVersion() {
    return handler.oldestVersion();
  }

  @Override
  public short newestVersion() {
    return handler.newestVersion();
  }

  @Override
  public void handle(Q request, Call call) {
    if (DataChanges.isRoutine(request, call)) {
      handler.handle(request, call);
      return;
    }
    SettingChanges settings = new SettingChanges(context);
    handler.handle(
        request,
        new AnsweringCall(
            call,
            answer -> {
              context.audit().answered(call.client(), api(), Changes.of(request, answer, settings));
              call.answer(answer);
            }));
  }
}
