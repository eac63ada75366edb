package io.barnabas.api;

import io.barnabas.net.Call;
import io.barnabas.reports.Query;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Answers one kind of query. It runs on one of a few shared threads, so it must not block. It
 * leaves out what the call's ACLs hide, and refuses with one of Kafka's {@code ApiException}s. It
 * never answers the call itself.
 *
 * @param isForNodes whether nodes need it for their work. Their queries then wait for no report
 */
public record Reporter<Q extends Query<R>, R>(
    Class<Q> queryType, BiFunction<Q, Call, CompletableFuture<R>> answer, boolean isForNodes) {
  public static <Q extends Query<R>, R> Reporter<Q, R> of(
      Class<Q> queryType, BiFunction<Q, Call, R> answer) {
    return new Reporter<>(
        queryType,
        (query, call) -> CompletableFuture.completedFuture(answer.apply(query, call)),
        false);
  }

  /** For a report that another thread makes. */
  public static <Q extends Query<R>, R> Reporter<Q, R> async(
      Class<Q> queryType, BiFunction<Q, Call, CompletableFuture<R>> answer) {
    return new Reporter<>(queryType, answer, false);
  }

  public Reporter<Q, R> forNodes() {
    return new Reporter<>(queryType, answer, true);
  }
}
