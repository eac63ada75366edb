package io.barnabas.schemas;

import io.barnabas.api.Feature;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.ProduceChecks;
import io.barnabas.api.audit.Auditor;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.settings.SchemaValidation;
import io.barnabas.net.Call;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.reports.schemas.SchemaResponse;
import io.barnabas.reports.schemas.SchemaStats;
import io.barnabas.reports.schemas.UnsupportedCountQuery;
import io.barnabas.schemas.outside.OutsideRegistry;
import io.barnabas.schemas.topic.SchemasTopic;
import io.barnabas.schemas.validation.KnownSchemas;
import io.barnabas.schemas.validation.SchemaIdCheck;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Connects the schema registry and the schema validation of produced records to the node. If no
 * registry is configured, registry requests get an error that says how to enable it.
 */
public final class SchemasFeature implements Feature, ProduceChecks {
  private static final SchemaResponse OFF =
      new SchemaResponse(
          501,
          "{\"error_code\":501,\"message\":\"This node has no schema registry. Set"
              + " schema.registry.listener on all brokers.\"}");

  private final World world;
  private final Supplier<ClusterImage> images;
  private final Optional<SchemaRegistry> registry;
  private final Optional<OutsideRegistry> outside;

  /**
   * Creates the feature without starting anything.
   *
   * @param registry empty if this node runs no built-in registry
   */
  public SchemasFeature(
      World world,
      NodeSettings settings,
      Supplier<ClusterImage> images,
      Optional<SchemaRegistry> registry) {
    this.world = world;
    this.images = images;
    this.registry = registry;
    outside = OutsideSettings.address(settings).map(address -> new OutsideRegistry(world, address));
  }

  /**
   * Returns the source of the registry's metrics, or empty if this node runs no built-in registry.
   */
  public Optional<Supplier<SchemaStats>> stats() {
    return registry.isEmpty() ? Optional.empty() : Optional.of(registry.get().stats());
  }

  @Override
  public List<InternalTopic> topics() {
    return registry.isEmpty() ? List.of() : List.of(SchemasTopic.declaration());
  }

  @Override
  public List<Operation> operations() {
    List<Operation> all = new ArrayList<>();
    all.add(
        Operation.async(SchemaRequest.class, OperationAcl.BY_RESOURCE, this::serve)
            .audited(Auditor.BY_HANDLER));
    all.add(
        Operation.of(
            UnsupportedCountQuery.class,
            OperationAcl.BY_RESOURCE,
            (_, _) ->
                new UnsupportedCountQuery.Report(
                    stats().map(it -> it.get().unsupportedRecords()).orElse(0L))));
    if (registry.isPresent()) {
      all.add(registry.get().forwardedWriteOperation());
    }
    return all;
  }

  private CompletableFuture<SchemaResponse> serve(SchemaRequest request, Call call) {
    if (outside.isPresent()) {
      return outside.get().serve(request, call.client().principal(), call.access());
    }
    return registry.isEmpty()
        ? CompletableFuture.completedFuture(OFF)
        : registry.get().serve(request, call);
  }

  @Override
  public Optional<ProduceChecks.Batch> begin(TopicPartition partition, Call call) {
    Map<String, String> configs =
        images.get().configsOf(new ConfigResource(ConfigResource.Type.TOPIC, partition.topic()));
    if (!SchemaValidation.isAnyOn(configs)) {
      return Optional.empty();
    }
    Optional<KnownSchemas> known =
        registry.isEmpty() ? Optional.empty() : Optional.of(registry.get().known());
    return Optional.of(new SchemaIdCheck(world, known, partition, configs, call));
  }

  @Override
  public void start(Lifecycle lifecycle) {
    if (outside.isPresent()) {
      lifecycle.add("The outside schema registry's client", outside.get());
    }
    if (registry.isPresent()) {
      lifecycle.add("The schema registry", registry.get());
    }
  }

  @Override
  public void startTasks(Lifecycle lifecycle) {
    if (registry.isPresent()) {
      registry.get().start(lifecycle);
    }
  }
}
