package io.barnabas.api.pipeline;

import io.barnabas.api.Futures;
import io.barnabas.api.Operation;
import io.barnabas.api.Operation.InDescribeCluster;
import io.barnabas.api.quotas.QuotaKind;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.control.FutureFailures;
import io.barnabas.net.Call;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.tags.OperationFields;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.Monitor;
import io.barnabas.world.Printable;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves the operations that travel as JSON in DescribeCluster. A report may take long to compute,
 * so handlers run on a few platform threads, where they cannot starve the virtual threads of
 * connections. These threads exist only while there is work. Thread-safe.
 */
final class OperationService {
  static final int MAX_THREADS = 2;

  /** The most operations that may be in progress on this service. A connection has at most one. */
  static final int MAX_OPEN_REQUESTS = 64;

  /**
   * The last slots for operations in progress are reserved for users that have few of them, so that
   * one user cannot occupy all slots.
   */
  private static final int RESERVED_PLACES = 16;

  private static final int RESERVED_PLACES_PER_USER = 4;

  private static final int LIMIT_MS = 4_000;
  private static final int MAX_NAME_LENGTH = 100;

  private final World world;
  private final Quotas quotas;
  private final int maxRequestBytes;

  private final Monitor lock;

  /** Guarded by {@link #lock}, as is {@link #threads}. */
  private final Deque<Runnable> tasks = new ArrayDeque<>();

  private int threads;

  /**
   * The number of operations in progress for each user that has any. Guarded by {@link #lock}, as
   * is the total.
   */
  private final Map<String, Integer> openByUser = new HashMap<>();

  private int openRequests;

  OperationService(World world, Quotas quotas, int maxRequestBytes) {
    this.maxRequestBytes = maxRequestBytes;
    this.world = world;
    this.quotas = quotas;
    lock = world.threads().newMonitor();
  }

  /**
   * Executes the operation, and responds with the DescribeCluster response, to which the
   * operation's result or error is added.
   */
  void respond(
      Optional<Operation> known,
      DescribeClusterRequestData request,
      DescribeClusterResponseData response,
      Call call) {
    CompletableFuture<byte[]> result =
        known.map(each -> admit(each, request, call)).orElseGet(() -> unknown(request));
    if (known.filter(Operation::isForwarded).isEmpty()) {
      // Only a client's own connection is paused: a forwarding connection is shared by clients.
      call.pauseReadingUntil(result.exceptionally(_ -> new byte[0]));
    }
    Futures.respond(
        call,
        result.handle((json, failure) -> {
          if (failure == null) {
            TaggedField.OPERATION_RESPONSE.put(response, json);
            return response;
          }
          return response
              .setErrorCode(FutureFailures.error(failure).code())
              .setErrorMessage(FutureFailures.message(failure));
        }));
  }

  private static CompletableFuture<byte[]> unknown(DescribeClusterRequestData request) {
    String name = Printable.line(OperationFields.name(request).orElseThrow(), MAX_NAME_LENGTH);
    return refusal(
        Errors.UNSUPPORTED_VERSION, "This node does not know the query %s.".formatted(name));
  }

  private CompletableFuture<byte[]> admit(
      Operation operation, DescribeClusterRequestData request, Call call) {
    byte[] json = TaggedField.OPERATION_REQUEST.find(request).orElseGet(() -> new byte[0]);
    if (json.length > maxRequestBytes) {
      return refusal(
          Errors.INVALID_REQUEST, "A query may have at most %s bytes.".formatted(maxRequestBytes));
    }
    String user = call.client().heapLimitKey();
    if (!lock.locked(() -> takePlace(user))) {
      return refusal(
          Errors.THROTTLING_QUOTA_EXCEEDED, "This node is busy with other queries. Try again.");
    }
    // The slot is freed only when the work ends, even if the client has already got a timeout.
    return Futures.within(
        world,
        LIMIT_MS,
        serve(operation, json, call).whenComplete((_, _) -> lock.runLocked(() -> freePlace(user))));
  }

  private boolean takePlace(String user) {
    boolean hasFew = openByUser.getOrDefault(user, 0) < RESERVED_PLACES_PER_USER;
    if (openRequests >= MAX_OPEN_REQUESTS - (hasFew ? 0 : RESERVED_PLACES)) {
      return false;
    }
    openRequests++;
    openByUser.merge(user, 1, Integer::sum);
    return true;
  }

  private void freePlace(String user) {
    openRequests--;
    openByUser.computeIfPresent(user, (_, open) -> open == 1 ? null : open - 1);
  }

  private static CompletableFuture<byte[]> refusal(Errors error, String sentence) {
    return CompletableFuture.failedFuture(error.exception(sentence));
  }

  private CompletableFuture<byte[]> serve(Operation operation, byte[] json, Call call) {
    Executor worker = task -> execute(() -> runCharged(task, call));
    long deadlineNanos = world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(LIMIT_MS);
    return CompletableFuture.completedFuture(json)
        .thenComposeAsync(
            bytes -> {
              if (world.clock().nanoTime() - deadlineNanos >= 0) {
                return refusal(Errors.REQUEST_TIMED_OUT, "Other queries took too long. Try again.");
              }
              Object request = decode(bytes, operation.request());
              operation.acl().check(call.access());
              CompletableFuture<?> response =
                  ((InDescribeCluster) operation.carrier()).handler().apply(request, call);
              // Encode a finished report at once. If that were queued, all reports would pile up in
              // the heap.
              return response.isDone()
                  ? response.thenApply(OperationService::encode)
                  : Futures.within(world, LIMIT_MS, response)
                      .thenApplyAsync(OperationService::encode, worker);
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

  private static byte[] encode(Object response) {
    byte[] json = Json.bytesOf(response);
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
    lock.runLocked(() -> {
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

  /**
   * Returns the next queued task, or empty if there is none and the calling worker thread must
   * exit.
   */
  private Optional<Runnable> next() {
    return lock.locked(() -> {
      if (tasks.isEmpty()) {
        threads--;
      }
      return Optional.ofNullable(tasks.poll());
    });
  }
}
