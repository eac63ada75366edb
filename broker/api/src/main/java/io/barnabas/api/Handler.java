package io.barnabas.api;

import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The base of all handlers. Holds the API and the versions that a handler serves. */
public abstract class Handler<Q extends ApiMessage> implements ApiHandler<Q> {
  private final ApiKeys api;
  private final short oldestVersion;
  private final short newestVersion;

  /**
   * Creates a handler for a range of versions of an API. Kafka's protocol must define all of these
   * versions.
   */
  protected Handler(ApiKeys api, int oldestVersion, int newestVersion) {
    if (oldestVersion < api.oldestVersion()
        || newestVersion > api.latestVersion()
        || oldestVersion > newestVersion) {
      throw new IllegalArgumentException(
          "%s has no versions %s to %s".formatted(api, oldestVersion, newestVersion));
    }
    this.api = api;
    this.oldestVersion = (short) oldestVersion;
    this.newestVersion = (short) newestVersion;
  }

  /** Creates a handler that wraps another one, and serves the same API and versions. */
  protected Handler(ApiHandler<Q> next) {
    this(next.api(), next.oldestVersion(), next.newestVersion());
  }

  /**
   * Creates a handler from a function that returns the response as a future, for example one that
   * the controller completes.
   */
  public static <Q extends ApiMessage> Handler<Q> of(
      ApiKeys api,
      int oldestVersion,
      int newestVersion,
      BiFunction<Q, Call, CompletableFuture<? extends ApiMessage>> respond) {
    return new Handler<>(api, oldestVersion, newestVersion) {
      @Override
      public void handle(Q request, Call call) {
        Futures.respond(call, respond.apply(request, call));
      }
    };
  }

  @Override
  public final ApiKeys api() {
    return api;
  }

  @Override
  public final short oldestVersion() {
    return oldestVersion;
  }

  @Override
  public final short newestVersion() {
    return newestVersion;
  }
}
