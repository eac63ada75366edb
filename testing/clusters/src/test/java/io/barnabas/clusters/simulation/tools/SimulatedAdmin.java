package io.barnabas.clusters.simulation.tools;

import io.barnabas.world.World;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.LeastLoadedNode;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.MetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Makes Kafka's own admin client run in the simulation. It offers no way to choose its thread, so
 * that thread is ended at its first look at the clock, and a simulated one runs its loop.
 */
final class SimulatedAdmin {
  private static final int BACKOFF_MS = 50;
  private static final int REQUEST_LIMIT_MS = 700;
  private static final int METADATA_AGE_MS = 60_000;

  /** With a back-off that cannot grow, the client draws no random numbers. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "bootstrap.servers",
          "unused:1",
          "client.id",
          "tools",
          "retry.backoff.ms",
          "" + BACKOFF_MS,
          "retry.backoff.max.ms",
          "" + BACKOFF_MS,
          "request.timeout.ms",
          "" + REQUEST_LIMIT_MS,
          "default.api.timeout.ms",
          "2000");

  private SimulatedAdmin() {}

  static Admin start(World machine, List<InetSocketAddress> bootstrap) {
    Time time = new OnlySimulated(machine);
    var metadata = new AdminMetadataManager(new LogContext(), BACKOFF_MS, METADATA_AGE_MS, false);
    metadata.update(Cluster.bootstrap(bootstrap), time.milliseconds());
    KafkaClient client = new InTurn(metadata.updater(), new SimulatedSockets(machine), time);
    try {
      Method create =
          KafkaAdminClient.class.getDeclaredMethod(
              "createInternal",
              AdminClientConfig.class,
              AdminMetadataManager.class,
              KafkaClient.class,
              Time.class);
      create.setAccessible(true);
      Admin admin =
          (Admin) create.invoke(null, new AdminClientConfig(SETTINGS), metadata, client, time);
      takeOver(admin, machine);
      return admin;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Kafka's admin client has changed", e);
    }
  }

  private static void takeOver(Admin admin, World machine) throws ReflectiveOperationException {
    Thread own = (Thread) field(admin, "thread").get(admin);
    while (own.isAlive()) {
      // A wait would give other simulated threads a turn at a time that no seed decides.
      Thread.onSpinWait();
    }
    Object loop = field(admin, "runnable").get(admin);
    field(loop, "closing").set(loop, false);
    machine.threads().startVirtual("admin-client", (Runnable) loop);
  }

  private static Field field(Object of, String name) throws NoSuchFieldException {
    Field field = of.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Ends a thread that is not simulated. */
  private static final class OnlySimulated extends MachineTime {
    OnlySimulated(World machine) {
      super(machine);
    }

    @Override
    public long milliseconds() {
      if (!Thread.currentThread().isVirtual()) {
        Thread.currentThread().setUncaughtExceptionHandler((_, _) -> {});
        throw new CancellationException();
      }
      return super.milliseconds();
    }
  }

  /** Tries the brokers in turn where Kafka's client would draw one. */
  private static final class InTurn extends NetworkClient {
    private final MetadataUpdater metadata;
    private int turn;

    InTurn(MetadataUpdater metadata, SimulatedSockets sockets, Time time) {
      super(
          metadata,
          /* metadata= */ null,
          sockets,
          "tools",
          1,
          BACKOFF_MS,
          BACKOFF_MS,
          Selectable.USE_DEFAULT_BUFFER_SIZE,
          Selectable.USE_DEFAULT_BUFFER_SIZE,
          REQUEST_LIMIT_MS,
          REQUEST_LIMIT_MS,
          REQUEST_LIMIT_MS,
          time,
          /* discoverBrokerVersions= */ true,
          new ApiVersions(),
          /* throttleTimeSensor= */ null,
          new LogContext(),
          sockets,
          /* clientTelemetrySender= */ null,
          /* rebootstrapTriggerMs= */ Long.MAX_VALUE,
          MetadataRecoveryStrategy.NONE,
          BootstrapConfiguration.DISABLED,
          false);
      this.metadata = metadata;
    }

    @Override
    public LeastLoadedNode leastLoadedNode(long nowMs) {
      List<Node> nodes =
          metadata.fetchNodes().stream().sorted(Comparator.comparingInt(Node::id)).toList();
      return nodes.stream()
          .filter(node -> isReady(node, nowMs))
          .findFirst()
          .map(node -> new LeastLoadedNode(node, true))
          .orElseGet(() -> new LeastLoadedNode(nodes.get(turn++ % nodes.size()), false));
    }

    /** The client's own thread closes it as it ends. */
    @Override
    public void close() {}
  }
}
