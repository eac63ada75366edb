package io.barnabas.queues;

import io.barnabas.api.AccessChecks;
import io.barnabas.net.Access;
import io.barnabas.queues.fetch.ShareFetchContext;
import io.barnabas.queues.partition.SharePartition;
import io.barnabas.queues.window.Acknowledgement;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.queues.QueuePartition;
import io.barnabas.reports.queues.QueueStats;
import io.barnabas.reports.queues.QueuesQuery;
import io.barnabas.reports.queues.QueuesReport;
import io.barnabas.world.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Describes the node's share partitions to administrators and to the metrics. */
final class QueueReports implements QueueStats {
  private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Supplies the node's share-fetch components, which are absent until the first share consumer
   * request.
   */
  private final Supplier<Optional<ShareFetchContext>> node;

  QueueReports(Supplier<Optional<ShareFetchContext>> node) {
    this.node = node;
  }

  private static boolean isSuspect(SharePartition partition, World world) {
    long nowMs = world.clock().wallTimeMillis();
    return partition.report().filter(it -> it.needsAttention(nowMs)).isPresent();
  }

  private static boolean hasPartitionsHiddenByAcls(List<SharePartition> partitions, Access access) {
    return access.allowsInListing(
            AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)
        && !partitions.stream()
            .flatMap(each -> each.report().stream())
            .allMatch(each ->
                showsGroup(access, each.group()) && AccessChecks.showsTopic(access, each.topic()));
  }

  private static boolean showsGroup(Access access, String group) {
    return access.allowsInListing(AclOperation.DESCRIBE, ResourceType.GROUP, group);
  }

  CompletableFuture<QueuesReport> report(World world, QueuesQuery query, Access access) {
    List<SharePartition> selected =
        loadedPartitions()
            .filter(each -> query.group().map(each.key().group()::equals).orElse(true))
            .filter(each -> !query.suspectsOnly() || isSuspect(each, world))
            .toList();
    List<SharePartition> asked =
        selected.stream().filter(each -> showsGroup(access, each.key().group())).toList();
    boolean hidesSuspects = query.suspectsOnly() && hasPartitionsHiddenByAcls(selected, access);
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<QueuesReport> report =
        started.thenApply(_ -> {
          confirmUnused(asked, world.clock().nanoTime() + CONFIRM_NANOS);
          List<QueuePartition> all =
              asked.stream()
                  .flatMap(each -> each.report().stream())
                  .filter(each -> AccessChecks.showsTopic(access, each.topic()))
                  .toList();
          List<QueuePartition> fitting = Json.prefixThatFits(all, Query.MAX_REPORT_BYTES / 2);
          return new QueuesReport(
              fitting, fitting.size() < all.size(), hidesSuspects, lacksHeap(query, access));
        });
    world.threads().startVirtual("barnabas-queue-report", () -> started.complete(null));
    return report;
  }

  /**
   * Issues a state write for each share partition without members, and waits for it until the
   * deadline. If the group was reset or deleted, the write is fenced and unloads the partition, so
   * that it is not reported.
   */
  private static void confirmUnused(List<SharePartition> partitions, long deadlineNanos) {
    Map<SharePartition, Long> tickets = new LinkedHashMap<>();
    partitions.stream()
        .filter(each -> !each.hasMembers())
        .forEach(each -> tickets.put(each, each.confirm()));
    tickets.forEach((partition, ticket) -> partition.awaitDurable(ticket, deadlineNanos));
  }

  private boolean lacksHeap(QueuesQuery query, Access access) {
    return query
        .group()
        .filter(group -> access.allowsInListing(AclOperation.DESCRIBE, ResourceType.GROUP, group))
        .flatMap(group -> node.get().filter(parts -> parts.partitions().lacksHeap(group)))
        .isPresent();
  }

  private Stream<SharePartition> loadedPartitions() {
    return node.get().stream().flatMap(parts -> parts.partitions().all().stream());
  }

  private long count(ToLongFunction<ShareFetchContext> counter) {
    return node.get().map(counter::applyAsLong).orElse(0L);
  }

  @Override
  public List<QueuePartition> partitions() {
    return loadedPartitions().flatMap(each -> each.report().stream()).toList();
  }

  @Override
  public int sessions() {
    return (int) count(parts -> parts.sessions().size());
  }

  @Override
  public int sessionPartitions() {
    return (int) count(parts -> parts.sessions().partitionCount());
  }

  @Override
  public long acknowledged(byte type) {
    return count(
        parts -> parts.context().counters().acknowledged(Acknowledgement.Type.of(type)).sum());
  }

  @Override
  public long lockTimeouts() {
    return count(parts -> parts.context().counters().lockTimeouts().sum());
  }

  @Override
  public long partitionLoads() {
    return count(parts -> parts.context().counters().loads().sum());
  }

  @Override
  public long heapBytes() {
    return count(parts -> parts.context().memory().usedBytes());
  }

  @Override
  public int waitingFetches() {
    return (int) count(parts -> parts.waitingFetches().sum());
  }
}
