package io.barnabas.tiering;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.Feature;
import io.barnabas.api.InternalTopic;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.OffsetsSnapshot;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.control.Controller;
import io.barnabas.net.Call;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.tiering.RestoreQuery;
import io.barnabas.reports.tiering.RestoreReport;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringQuery;
import io.barnabas.reports.tiering.TieringReport;
import io.barnabas.reports.tiering.TieringStats;
import io.barnabas.settings.LiveSettings;
import io.barnabas.settings.NodeSettings;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.tiering.state.SegmentCoordinator;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * Adds tiered storage to a node, which keeps old segments in an object store. While it is disabled,
 * the feature only reports that.
 */
public final class TieringFeature implements Feature {
  private final NodeSettings settings;
  private final Optional<TieredStorage> storage;

  /**
   * Creates the feature. Nothing is sent to the object store until it is started.
   *
   * @param internalTopics finds an internal topic's definition by its name
   */
  public TieringFeature(
      World world,
      LiveSettings live,
      Controller controller,
      Replicas replicas,
      InternalClient client,
      Supplier<Map<Integer, OffsetsSnapshot>> offsets,
      Function<String, Optional<InternalTopic>> internalTopics) {
    settings = live.atStart();
    storage =
        settings.get(StoreSettings.ENABLED)
            ? Optional.of(
                new TieredStorage(
                    new TieringNode(
                        world, live, controller, replicas, client, offsets, internalTopics)))
            : Optional.empty();
  }

  /** Returns the source of tiered storage's metrics, or empty if tiered storage is disabled. */
  public Optional<TieringStats> stats() {
    return storage.isEmpty() ? Optional.empty() : Optional.of(storage.get());
  }

  @Override
  public List<InternalTopic> topics() {
    return storage.isEmpty() ? List.of() : List.of(SegmentCoordinator.topic(settings));
  }

  @Override
  public List<Operation> operations() {
    List<Operation> all = new ArrayList<>();
    all.add(Operation.of(TieringQuery.class, OperationAcl.BY_RESOURCE, this::report));
    all.add(
        Operation.async(
            RestoreQuery.class,
            OperationAcl.onCluster(AclOperation.ALTER_CONFIGS),
            (_, _) -> restoreReport()));
    storage.ifPresent(each -> all.addAll(each.operations()));
    return all;
  }

  private TieringReport report(TieringQuery query, Call call) {
    // The store's errors may name its address, its bucket and the nodes' files.
    boolean showsErrors = AccessChecks.showsCluster(call.access());
    List<TieredPartition> all =
        storage.stream()
            .flatMap(each -> each.partitions().stream())
            .filter(each -> query.topic().map(each.topic()::equals).orElse(true))
            .filter(each -> AccessChecks.showsTopic(call.access(), each.topic()))
            .map(each ->
                showsErrors ? each : each.withReason("The reason needs DESCRIBE on the cluster."))
            .sorted(Comparator.comparing(each -> each.failure().isEmpty()))
            .toList();
    List<TieredPartition> fitting = Json.prefixThatFits(all, Query.MAX_REPORT_BYTES / 2);
    return new TieringReport(storage.isPresent(), fitting, fitting.size() < all.size());
  }

  private CompletableFuture<RestoreReport> restoreReport() {
    if (storage.isEmpty()) {
      throw new InvalidRequestException(
          "Tiered storage is disabled: start all nodes with %s=true."
              .formatted(StoreSettings.ENABLED));
    }
    return storage.get().restoreReport();
  }

  @Override
  public void start(Lifecycle lifecycle) {
    if (storage.isPresent()) {
      lifecycle.add("Tiered storage", storage.get()).start();
    }
  }
}
