package io.barnabas.console.access;

import io.barnabas.admin.client.Deadline;
import io.barnabas.admin.client.PortProtocol;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.api.SharedDeclarations;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.world.World;
import io.barnabas.world.heap.HeapLease;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/**
 * Provides the Kafka clients for one console request. It borrows each from the pool when the
 * handler first needs it, and returns them when it is closed.
 */
public final class RequestCaller implements Caller, AutoCloseable {
  /**
   * The percentage of the console's heap share for one search or export. Two searches and an export
   * may run at a time, beside the views.
   */
  private static final int PERCENT = 15;

  /** Enough for a batch of the default limit of 1 MiB, decompressed. */
  private static final long MIN_MEMORY_BYTES = 8L << 20;

  private static final long MAX_MEMORY_BYTES = 64L << 20;

  /** The heap for one search or export. */
  public static final long MEMORY_BYTES =
      Math.clamp(
          SharedDeclarations.CONSOLE.bytes() / 100 * PERCENT, MIN_MEMORY_BYTES, MAX_MEMORY_BYTES);

  /**
   * The longer client timeouts for slow admin operations. Both expire before the browser's own
   * timeout.
   */
  private static final Map<String, String> LONG_TIMEOUTS =
      Map.of("request.timeout.ms", "25000", "default.api.timeout.ms", "55000");

  private final World world;
  private final ClientPool pool;
  private final Optional<String> user;
  private final Supplier<Route> routes;
  private final Deadline deadline;
  private final HeapLease schemaHeap;
  private @Nullable Route route;
  private @Nullable UserClients clients;
  private @Nullable UserClients patientClients;
  private @Nullable NodeProbe probe;

  RequestCaller(World world, ClientPool pool, Optional<String> user, Supplier<Route> routes) {
    this.world = world;
    this.pool = pool;
    this.user = user;
    this.routes = routes;
    schemaHeap = HeapLease.of(world.heap().of(SharedDeclarations.CONSOLE));
    long beganNanos = world.clock().nanoTime();
    deadline =
        new Deadline(
            () -> TimeUnit.NANOSECONDS.toMillis(world.clock().nanoTime() - beganNanos), () -> 0);
  }

  @Override
  public Optional<String> user() {
    return user;
  }

  @Override
  public World world() {
    return world;
  }

  @Override
  public Admin admin() {
    return clients().admin();
  }

  @Override
  public Admin adminWithLongTimeouts() {
    if (patientClients == null) {
      patientClients = pool.borrow(route().with(LONG_TIMEOUTS));
    }
    return patientClients.admin();
  }

  @Override
  public Reports reports() {
    return clients().reports();
  }

  @Override
  public Properties clientProperties() {
    return route().properties();
  }

  @Override
  public Node anyBroker() {
    return new Node(
        Integer.MAX_VALUE, route().broker().getHostString(), route().broker().getPort());
  }

  @Override
  public NodeProbe probe() {
    if (probe == null) {
      probe = new NodeProbe(route().broker(), PortProtocol.BROKER, clientProperties(), deadline);
    }
    return probe;
  }

  @Override
  public long memoryBytes() {
    return MEMORY_BYTES;
  }

  @Override
  public HeapLease schemaHeap() {
    return schemaHeap;
  }

  private Route route() {
    if (route == null) {
      route = routes.get();
    }
    return route;
  }

  private UserClients clients() {
    if (clients == null) {
      clients = pool.borrow(route());
    }
    return clients;
  }

  @Override
  public void close() {
    schemaHeap.close();
    if (clients != null) {
      pool.giveBack(route());
    }
    if (patientClients != null) {
      pool.giveBack(route().with(LONG_TIMEOUTS));
    }
    if (probe != null) {
      probe.close();
    }
  }
}
