package io.barnabas.queues;

import io.barnabas.api.Feature;
import io.barnabas.api.Lifecycle;
import io.barnabas.api.Operation;
import io.barnabas.api.OperationAcl;
import io.barnabas.api.Route;
import io.barnabas.api.pipeline.InternalClient;
import io.barnabas.api.quotas.Quotas;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.queues.deadletter.DeadLetterWriter;
import io.barnabas.queues.fetch.ShareAcknowledgeHandler;
import io.barnabas.queues.fetch.ShareFetchContext;
import io.barnabas.queues.fetch.ShareFetchHandler;
import io.barnabas.queues.fetch.ShareSessions;
import io.barnabas.queues.partition.QueueContext;
import io.barnabas.queues.partition.QueueCounters;
import io.barnabas.queues.partition.QueueMemory;
import io.barnabas.queues.partition.SharePartitions;
import io.barnabas.queues.settings.QueueDeclarations;
import io.barnabas.queues.settings.ShareGroupConfig;
import io.barnabas.queues.settings.ShareSettings;
import io.barnabas.queues.state.ShareStateClient;
import io.barnabas.queues.state.ShareStateStore;
import io.barnabas.replica.manager.Replicas;
import io.barnabas.reports.queues.QueueStats;
import io.barnabas.reports.queues.QueuesQuery;
import io.barnabas.settings.LiveSettings;
import io.barnabas.world.Memo;
import io.barnabas.world.World;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The partition leader's side of share groups: it delivers records, applies acknowledgements and
 * writes dead letters. Its components are created at the first request.
 */
public final class QueuesFeature implements Feature {
  private record Running(ShareFetchContext parts, DeadLetterWriter deadLetters) {}

  private final World world;
  private final LiveSettings live;
  private final Supplier<ClusterImage> images;
  private final Replicas replicas;
  private final InternalClient client;
  private final Quotas quotas;
  private final int fetchMaxBytes;
  private final ShareStateClient store;
  private final QueueReports reports;
  private final ReentrantLock building = new ReentrantLock();
  private volatile Optional<Running> running = Optional.empty();

  public QueuesFeature(
      World world,
      LiveSettings live,
      Supplier<ClusterImage> images,
      Replicas replicas,
      InternalClient client,
      Quotas quotas,
      int fetchMaxBytes) {
    this.world = world;
    this.live = live;
    this.images = images;
    this.replicas = replicas;
    this.client = client;
    this.quotas = quotas;
    this.fetchMaxBytes = fetchMaxBytes;
    store = new ShareStateClient(world, images, client);
    reports = new QueueReports(() -> running.map(Running::parts));
  }

  /** Returns the client for the share coordinators, which the group coordinator also uses. */
  public ShareStateStore store() {
    return store;
  }

  public QueueStats stats() {
    return reports;
  }

  /** Closes the share sessions that were opened on a connection that has ended. */
  public void connectionGone(long connectionId) {
    running.ifPresent(each -> each.parts().sessions().connectionGone(connectionId));
  }

  @Override
  public List<Route<?>> routes() {
    return List.of(
        Route.local(new ShareFetchHandler(this::parts, quotas, fetchMaxBytes)),
        Route.local(new ShareAcknowledgeHandler(this::parts)));
  }

  @Override
  public List<Operation> operations() {
    return List.of(
        Operation.async(
            QueuesQuery.class,
            OperationAcl.BY_RESOURCE,
            (query, call) -> reports.report(world, query, call.access())));
  }

  @Override
  public void start(Lifecycle lifecycle) {
    lifecycle.add("The connections to share coordinators", store);
    lifecycle.<AutoCloseable>add(
        "The share partitions",
        () ->
            running.ifPresent(each -> {
              each.parts().partitions().close();
              each.deadLetters().close();
            }));
  }

  private ShareFetchContext parts() {
    return running.orElseGet(this::build).parts();
  }

  private Running build() {
    building.lock();
    try {
      if (running.isEmpty()) {
        DeadLetterWriter deadLetters = new DeadLetterWriter(world, live, images, client);
        QueueContext context =
            new QueueContext(
                world,
                new Memo<>(
                    (image, group) -> ShareGroupConfig.of(live.atStart(), image, group),
                    String::length),
                images,
                store,
                deadLetters,
                new QueueMemory(world.heap().of(QueueDeclarations.QUEUES)),
                new QueueCounters());
        SharePartitions partitions = new SharePartitions(context, replicas);
        ShareSessions sessions =
            new ShareSessions(
                context, partitions, live.atStart().get(ShareSettings.MAX_SHARE_SESSIONS));
        running =
            Optional.of(
                new Running(
                    new ShareFetchContext(context, partitions, sessions, replicas, new LongAdder()),
                    deadLetters));
      }
      return running.orElseThrow();
    } finally {
      building.unlock();
    }
  }
}
