package io.barnabas.api.pipeline;

import io.barnabas.api.Feature;
import io.barnabas.api.Futures;
import io.barnabas.api.Reporter;
import io.barnabas.api.quotas.QuotaKind;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.control.FutureFailures;
import io.barnabas.net.Call;
import io.barnabas.reports.Query;
import io.barnabas.reports.ReportFields;
import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Monitor;
import io.barnabas.world.Printable;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Answers queries with the features' {@link Reporter}s. A report may take long to compute, so it
 * runs on a platform thread, where it cannot keep connections from their carrier threads. These
 * threads exist only while there is work. Thread-safe.
 */
final class ReportService {
  static final int MAX_THREADS = 2;

  /** The queries that have no response yet. A connection has at most one. */
  static final int MAX_OPEN_QUERIES = 64;

  private static final int LIMIT_MS = 4_000;
  private static final int MAX_NAME_LENGTH = 100;

  private final World world;
  private final Quotas quotas;
  private final Map<String, Reporter<?, ?>> reporters;
  private final AtomicInteger openQueries = new AtomicInteger();
  private final Monitor lock;

  /** Guarded by {@link #lock}, as is {@link #threads}. */
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  private int threads;

  ReportService(World world, Quotas quotas, List<Feature> features) {
    this.world = world;
    this.quotas = quotas;
    lock = world.threads().newMonitor();
    reporters =
        features.stream()
            .flatMap(feature -> feature.reporters().stream())
            .collect(
                Collectors.toUnmodifiableMap(
                    each -> ReportFields.nameOf(each.queryType()), each -> each));
  }

  boolean isForNodes(DescribeClusterRequestData request) {
    return ReportFields.queryName(request)
        .map(reporters::get)
        .filter(Reporter::isForNodes)
        .isPresent();
  }

  /** Answers the call with the response, and with the report or an error in it. */
  void answer(DescribeClusterRequestData request, DescribeClusterResponseData response, Call call) {
    CompletableFuture<byte[]> report = admit(request, call);
    call.holdUntil(report.exceptionally(_ -> new byte[0]));
    Futures.answer(
        call,
        report.handle(
            (json, failure) -> {
              if (failure == null) {
                ReportFields.addReport(response, json);
                return response;
              }
              return response
                  .setErrorCode(FutureFailures.error(failure).code())
                  .setErrorMessage(FutureFailures.message(failure));
            }));
  }

  private CompletableFuture<byte[]> admit(DescribeClusterRequestData request, Call call) {
    String name = ReportFields.queryName(request).orElseThrow();
    byte[] json = ReportFields.queryJson(request).orElseGet(() -> new byte[0]);
    Reporter<?, ?> reporter = reporters.get(name);
    if (reporter == null) {
      return refusal(
          Errors.UNSUPPORTED_VERSION,
          "This node does not know the query %s.".formatted(Printable.line(name, MAX_NAME_LENGTH)));
    }
    if (json.length > Query.MAX_BYTES) {
      return refusal(
          Errors.INVALID_REQUEST, "A query may have at most %s bytes.".formatted(Query.MAX_BYTES));
    }
    if (openQueries.incrementAndGet() > MAX_OPEN_QUERIES) {
      openQueries.decrementAndGet();
      return refusal(
          Errors.THROTTLING_QUOTA_EXCEEDED, "This node is busy with other queries. Try again.");
    }
    // The place is free only when the work has ended, even if the client was told of a timeout.
    return Futures.within(
        world,
        LIMIT_MS,
        report(reporter, json, call).whenComplete((_, _) -> openQueries.decrementAndGet()));
  }

  private static CompletableFuture<byte[]> refusal(Errors error, String sentence) {
    return CompletableFuture.failedFuture(error.exception(sentence));
  }

  private <Q extends Query<R>, R> CompletableFuture<byte[]> report(
      Reporter<Q, R> reporter, byte[] json, Call call) {
    Executor worker = task -> execute(() -> runCharged(task, call));
    long deadlineNanos = world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(LIMIT_MS);
    return CompletableFuture.completedFuture(json)
        .thenComposeAsync(
            query -> {
              if (world.clock().nanoTime() - deadlineNanos >= 0) {
                return refusal(Errors.REQUEST_TIMED_OUT, "Other queries took too long. Try again.");
              }
              CompletableFuture<R> report =
                  reporter.answer().apply(decode(query, reporter.queryType()), call);
              // Behind the other queries, the reports of all of them would be in the heap at once.
              return report.isDone()
                  ? report.thenApply(ReportService::encode)
                  : Futures.within(world, LIMIT_MS, report)
                      .thenApplyAsync(ReportService::encode, worker);
            },
            worker);
  }

  private static <Q> Q decode(byte[] json, Class<Q> type) {
    try {
      return Json.read(json, type);
    } catch (InvalidJsonException e) {
      throw new InvalidRequestException(e.getMessage(), e);
    }
  }

  private static byte[] encode(Object report) {
    byte[] json = Json.bytesOf(report);
    if (json.length > Query.MAX_REPORT_BYTES) {
      throw Errors.MESSAGE_TOO_LARGE.exception(
          "The report has more than %s bytes. Ask for less.".formatted(Query.MAX_REPORT_BYTES));
    }
    return json;
  }

  private void runCharged(Runnable task, Call call) {
    long beganNanos = world.clock().nanoTime();
    task.run();
    long workNanos = world.clock().nanoTime() - beganNanos;
    quotas
        .find(QuotaKind.REQUEST, call)
        .ifPresent(quota -> QuotaInterceptor.charge(quota, workNanos));
  }

  private void execute(Runnable task) {
    lock.runLocked(
        () -> {
          if (threads < MAX_THREADS) {
            WorldThread _ = world.threads().startPlatform("barnabas-reports", this::work);
            threads++;
          }
          tasks.add(task);
        });
  }

  private void work() {
    for (Optional<Runnable> task = next(); task.isPresent(); task = next()) {
      task.get().run();
    }
  }

  /** Empty if the calling thread must end. */
  private Optional<Runnable> next() {
    return lock.locked(
        () -> {
          if (tasks.isEmpty()) {
            threads--;
          }
          return Optional.ofNullable(tasks.poll());
        });
  }
}
