package io.barnabas.cluster.configs;

import io.barnabas.api.Feature;
import io.barnabas.api.MetadataWriter;
import io.barnabas.api.Route;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.plugins.Policies;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.ApiHandler;
import io.barnabas.settings.LiveSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;

/**
 * Registers the APIs that describe and change settings, logger levels and client quotas.
 *
 * @param hasTlsValue tests whether the TLS setting with the given name already has the given value
 *     on this node
 * @param topicsOfShareGroup asks the coordinator for the topics that a share group reads
 */
public record ConfigsFeature(
    LiveSettings settings,
    Supplier<ClusterImage> images,
    MetadataWriter writer,
    BiPredicate<String, String> hasTlsValue,
    Function<String, CompletableFuture<Set<String>>> topicsOfShareGroup,
    Optional<Policies> policies)
    implements Feature {

  /** Creates the feature of a node without policy plug-ins. */
  public ConfigsFeature(
      LiveSettings settings,
      Supplier<ClusterImage> images,
      MetadataWriter writer,
      BiPredicate<String, String> hasTlsValue,
      Function<String, CompletableFuture<Set<String>>> topicsOfShareGroup) {
    this(settings, images, writer, hasTlsValue, topicsOfShareGroup, Optional.empty());
  }

  @Override
  public List<Route<?>> routes() {
    Auditor auditor = new SettingChanges(images, settings.atStart());
    ConfigWriter configs = new ConfigWriter(images, writer, settings, topicsOfShareGroup, policies);
    return List.of(
        Route.local(new DescribeConfigsHandler(images, settings)),
        Route.local(new ListConfigResourcesHandler(images)),
        Route.forwarded(new AlterConfigsHandler(configs))
            .audited(auditor)
            .onArrival(BrokerConfigsCheck::ofAlterConfigs),
        Route.forwarded(new IncrementalAlterConfigsHandler(configs))
            .audited(auditor)
            .onArrival(
                next -> BrokerConfigsCheck.ofIncrementalAlterConfigs(withNodeLocalHandlers(next))),
        Route.local(new DescribeClientQuotasHandler(images)),
        Route.forwarded(new AlterClientQuotasHandler(writer)).audited(new QuotaChanges()));
  }

  /**
   * Wraps the forwarding handler with the handlers for logger levels and key store paths. These
   * belong to each node, so they are handled before the request is forwarded to the active
   * controller.
   */
  private ApiHandler<IncrementalAlterConfigsRequestData> withNodeLocalHandlers(
      ApiHandler<IncrementalAlterConfigsRequestData> next) {
    int nodeId = settings.atStart().nodeId();
    return new LoggerLevelsHandler(
        new KeyStoreReloadHandler(next, nodeId, hasTlsValue), nodeId, LoggerLevels.ofThisProcess());
  }
}
