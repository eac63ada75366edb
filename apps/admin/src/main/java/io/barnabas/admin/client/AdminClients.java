package io.barnabas.admin.client;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Makes admin clients that treat a broker whose TLS or SASL handshake fails as one that is down.
 * Kafka's own client fails all pending calls then, also those that any other broker could serve.
 */
public final class AdminClients {
  /**
   * The network client's request timeout. It is very long, as in Kafka's admin client, because each
   * call has its own time limit.
   */
  private static final int REQUEST_LIMIT_MS = (int) TimeUnit.HOURS.toMillis(1);

  private AdminClients() {}

  /**
   * Creates an admin client whose calls fail with a TLS or SASL error only if no other broker is
   * left to try.
   *
   * @param onFailedHandshake is called on the client's thread, each time a handshake fails
   */
  public static Admin create(
      Properties properties, BiConsumer<Node, AuthenticationException> onFailedHandshake) {
    AdminClientConfig config = new AdminClientConfig(properties);
    List<String> servers = config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
    String lookup = config.getString(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG);
    TolerantMetadata metadata = new TolerantMetadata(config, onFailedHandshake);
    metadata.update(
        Cluster.bootstrap(ClientUtils.parseAndValidateAddresses(servers, lookup)),
        Time.SYSTEM.milliseconds());
    KafkaClient client =
        ClientUtils.createNetworkClient(
            config,
            servers,
            config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
            new Metrics(),
            "admin-client",
            new LogContext(),
            new ApiVersions(),
            Time.SYSTEM,
            /* maxInFlightRequestsPerConnection= */ 1,
            REQUEST_LIMIT_MS,
            /* metadata= */ null,
            metadata.new Updater(),
            new DefaultHostResolver(),
            /* throttleTimeSensor= */ null,
            /* clientTelemetrySender= */ null);
    return assemble(config, metadata, client);
  }

  /**
   * Creates a {@code KafkaAdminClient} from these parts by reflection, because Kafka's only factory
   * for them is package-private.
   */
  private static Admin assemble(
      AdminClientConfig config, AdminMetadataManager metadata, KafkaClient client) {
    try {
      Method factory =
          KafkaAdminClient.class.getDeclaredMethod(
              "createInternal",
              AdminClientConfig.class,
              AdminMetadataManager.class,
              KafkaClient.class,
              Time.class);
      factory.setAccessible(true);
      return (Admin) factory.invoke(null, config, metadata, client, Time.SYSTEM);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of kafka-clients has another factory", e);
    }
  }

  /**
   * A metadata manager that passes an authentication failure on only after the connections to all
   * brokers have failed. After its creation, only the admin client's thread uses it.
   */
  private static final class TolerantMetadata extends AdminMetadataManager {
    private final BiConsumer<Node, AuthenticationException> onFailedHandshake;

    /**
     * The IDs of the nodes whose connections have failed, for any reason, since the last metadata
     * response.
     */
    private final Set<String> failedIds = new HashSet<>();

    private Optional<AuthenticationException> lastFailure = Optional.empty();

    TolerantMetadata(
        AdminClientConfig config, BiConsumer<Node, AuthenticationException> onFailedHandshake) {
      super(
          new LogContext(),
          config.getLong(AdminClientConfig.RETRY_BACKOFF_MS_CONFIG),
          config.getLong(AdminClientConfig.METADATA_MAX_AGE_CONFIG),
          /* usingBootstrapControllers= */ false);
      this.onFailedHandshake = onFailedHandshake;
    }

    @Override
    public void update(Cluster cluster, long nowMs) {
      super.update(cluster, nowMs);
      // The client also returns to its bootstrap servers through this method.
      if (!cluster.isBootstrapConfigured()) {
        failedIds.clear();
        lastFailure = Optional.empty();
      }
    }

    private final class Updater extends AdminMetadataUpdater {
      @Override
      public void handleServerDisconnect(
          long nowMs, String id, Optional<AuthenticationException> failure) {
        List<Node> nodes = fetchNodes();
        failedIds.add(id);
        if (failure.isPresent()) {
          lastFailure = failure;
          nodes.stream()
              .filter(node -> node.idString().equals(id))
              .forEach(node -> onFailedHandshake.accept(node, failure.get()));
        }
        boolean isNoneLeft = nodes.stream().map(Node::idString).allMatch(failedIds::contains);
        super.handleServerDisconnect(nowMs, id, lastFailure.filter(_ -> isNoneLeft));
      }
    }
  }
}
