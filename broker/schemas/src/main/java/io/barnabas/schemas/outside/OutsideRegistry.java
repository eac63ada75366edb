package io.barnabas.schemas.outside;

import io.barnabas.net.Access;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the reading requests of the registry's API from an outside registry. Thread-safe. */
public final class OutsideRegistry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OutsideRegistry.class);

  /**
   * The maximum number of concurrent requests to the external registry, which bounds the heap used
   * for responses.
   */
  private static final int MAX_REQUESTS = 4;

  /**
   * The time limit for one request to the external registry. The operation that carries it must
   * finish within four seconds.
   */
  private static final long LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(3_500);

  private final World world;
  private final OutsideClient client;
  private final KnownReferences known = new KnownReferences();
  private final Monitor lock;
  private int requests;

  public OutsideRegistry(World world, OutsideAddress address) {
    this.world = world;
    client = new OutsideClient(world, address);
    lock = world.threads().newMonitor();
  }

  public CompletableFuture<SchemaResponse> serve(
      SchemaRequest request, KafkaPrincipal user, Access access) {
    OutsideCall call =
        new OutsideCall(client::send, known, user, access, world.clock().nanoTime() + LIMIT_NANOS);
    CompletableFuture<SchemaResponse> response = new CompletableFuture<>();
    world
        .threads()
        .startVirtual("barnabas-schemas-outside", () -> response.complete(respond(request, call)));
    return response;
  }

  private SchemaResponse respond(SchemaRequest request, OutsideCall call) {
    try {
      lock.runLocked(() -> acquireRequestSlot(call.deadlineNanos() - LIMIT_NANOS / 2));
      try {
        return new SchemaResponse(OutsideClient.OK, call.respond(request));
      } finally {
        lock.update(() -> requests--);
      }
    } catch (Refusal e) {
      return e.response();
    } catch (RuntimeException e) {
      LOG.error("A request for the outside schema registry has failed", e);
      return new Refusal(500, "The request has failed. See the node's log.").response();
    }
  }

  private void acquireRequestSlot(long deadlineNanos) {
    while (requests >= MAX_REQUESTS) {
      if (!lock.awaitUntil(deadlineNanos)) {
        throw new Refusal(503, "Too many requests wait for the outside registry. Try again.");
      }
    }
    requests++;
  }

  @Override
  public void close() {
    client.close();
  }
}
