package io.barnabas.tiering;

import static io.barnabas.tiering.BackgroundTasks.alwaysDue;
import static io.barnabas.tiering.s3.TieringDeclarations.BACKUPS;
import static io.barnabas.tiering.s3.TieringDeclarations.BUCKET_OWNER;
import static io.barnabas.tiering.s3.TieringDeclarations.REMOTE_SEGMENT_LISTS;
import static io.barnabas.tiering.s3.TieringDeclarations.RESTORE;
import static io.barnabas.tiering.s3.TieringDeclarations.STORE_CHECK;
import static io.barnabas.tiering.s3.TieringDeclarations.SWEEP;

import io.barnabas.api.Operation;
import io.barnabas.reports.tiering.RestoreReport;
import io.barnabas.reports.tiering.TieredPartition;
import io.barnabas.reports.tiering.TieringStats;
import io.barnabas.reports.tiering.TieringStats.Traffic;
import io.barnabas.tiering.backup.Ancestry;
import io.barnabas.tiering.backup.BackupWriter;
import io.barnabas.tiering.backup.Backups;
import io.barnabas.tiering.backup.OwnerCheck;
import io.barnabas.tiering.backup.RestoreReports;
import io.barnabas.tiering.backup.Restores;
import io.barnabas.tiering.backup.StoredUploads;
import io.barnabas.tiering.format.SegmentObjects;
import io.barnabas.tiering.read.StoreReader;
import io.barnabas.tiering.s3.StoreSettings;
import io.barnabas.tiering.state.BucketOwnership;
import io.barnabas.tiering.state.CommittedSegments;
import io.barnabas.tiering.state.Namespaces;
import io.barnabas.tiering.state.SegmentClient;
import io.barnabas.tiering.state.SegmentCoordinator;
import io.barnabas.tiering.state.SegmentSettings;
import io.barnabas.tiering.state.SharedStore;
import io.barnabas.tiering.state.StoreAccess;
import io.barnabas.tiering.state.TieringNode;
import io.barnabas.tiering.upload.CountedObjects;
import io.barnabas.tiering.upload.DeletedTopics;
import io.barnabas.tiering.upload.LedPartitions;
import io.barnabas.tiering.upload.MissingObjects;
import io.barnabas.tiering.upload.RelistHandler;
import io.barnabas.tiering.upload.Sweep;
import io.barnabas.tiering.upload.UnlistedSegments;
import io.barnabas.tiering.upload.Uploaders;
import io.barnabas.world.ObjectStore;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Assembles, starts and stops tiered storage on a node that has it. Thread-safe. */
final class TieredStorage implements TieringStats, AutoCloseable {
  private final TieringNode node;
  private final ObjectStore store;
  private final SharedStore shared;
  private final StoreAccess access;
  private final OwnerCheck ownerCheck;
  private final SegmentCoordinator coordinator;
  private final SegmentClient commands;

  /**
   * The client for lookups of segments. It has its own connections, so lookups do not queue behind
   * commands that wait for replication.
   */
  private final SegmentClient searches;

  private final StoreReader reader;
  private final CountedObjects objects;
  private final UnlistedSegments unlisted;
  private final MissingObjects missing;
  private final Backups backups;
  private final RestoreReports reports;
  private final Restores restores;
  private final BackgroundTasks tasks;
  private final Signal electionSignal;
  private final LedPartitions led;
  private final Uploaders uploaders;

  TieredStorage(TieringNode node) {
    this.node = node;
    World world = node.world();
    store = StoreSettings.open(world, node.settings());
    shared = new SharedStore(node, store);
    access = new StoreAccess(shared, new BucketOwnership(world.clock()));
    coordinator = SegmentCoordinator.of(world, node.settings(), node.replicas());
    commands = new SegmentClient(world, node.settings(), node.client(), coordinator);
    searches = new SegmentClient(world, node.settings(), node.client(), coordinator);
    reader =
        new StoreReader(
            world,
            new SegmentObjects(store),
            new CommittedSegments(searches, node::image),
            node::settings);
    objects = new CountedObjects(new SegmentObjects(store), world);
    unlisted = new UnlistedSegments(node, coordinator, new SegmentObjects(store));
    backups = new Backups(store, world);
    ownerCheck = new OwnerCheck(node, backups, shared, access.ownership());
    missing = new MissingObjects(world.clock(), coordinator, store);
    reports = new RestoreReports(node, backups);
    restores = new Restores(node, backups, commands, access);
    tasks = new BackgroundTasks(world);
    electionSignal = new Signal(world);
    uploaders = new Uploaders(node, commands, objects, access, new StoredUploads(node, backups));
    led = new LedPartitions(node, commands, reader, uploaders, electionSignal::wake);
  }

  void start() {
    node.controller().onImage(coordinator.runtime()::accept);
    node.replicas().useRemoteLog(led);

    tasks.start(
        "leaders",
        REMOTE_SEGMENT_LISTS,
        electionSignal,
        led::pauseNanos,
        alwaysDue(led::claimAndOfferToUploaders));
    long taskNanos = node.nanosOf(SegmentSettings.TASK_INTERVAL_MS);
    tasks.start(
        "store-check",
        STORE_CHECK,
        new Signal(node.world()),
        shared::pauseNanos,
        alwaysDue(shared::check));
    tasks.start("owner-check", BUCKET_OWNER, taskNanos, ownerCheck::check);
    tasks.start(
        "backup",
        BACKUPS,
        taskNanos,
        new BackupWriter(node, backups, coordinator, access)::writeDue);
    Signal deletionSignal = new Signal(node.world());
    DeletedTopics deleted = new DeletedTopics(node.world(), coordinator, deletionSignal::wake);
    node.controller().onImage(deleted::accept);
    tasks.start(
        "deletions",
        REMOTE_SEGMENT_LISTS,
        deletionSignal,
        () -> taskNanos,
        alwaysDue(deleted::markDeletedLogs));
    tasks.start("restore", RESTORE, taskNanos, alwaysDue(restores::advance));
    Sweep sweep = new Sweep(node, coordinator, store, access, objects, unlisted);
    tasks.start(
        "sweep", SWEEP, node.nanosOf(SegmentSettings.SWEEP_INTERVAL_MS), () -> sweep(sweep));
  }

  private boolean sweep(Sweep sweep) throws IOException {
    Optional<String> own = Namespaces.of(node.image()).filter(_ -> sweep.hasWork());
    Traffic deletionsBefore = objects.deletions();
    if (own.isPresent()) {
      sweep.purgeRecords(own.get());
      MissingObjects.Census census = missing.beginCensus();
      sweep.run(own.get(), _ -> true, census);
      long intervalMs = node.settings().get(SegmentSettings.BACKUP_INTERVAL_MS);
      for (Ancestry.Adopted adopted :
          Ancestry.sweepableNamespaces(backups, own.get(), intervalMs)) {
        sweep.run(adopted.namespace(), adopted::covers, census);
      }
      census.end();
    }
    unlisted.sweepEnded();
    objects.sweepEnded(deletionsBefore);
    return own.isPresent();
  }

  /** Returns the handlers of tiered storage's requests from other nodes and from operators. */
  List<Operation> operations() {
    List<Operation> all = new ArrayList<>(List.of(coordinator.operation(), shared.operation()));
    all.addAll(ownerCheck.operations());
    all.add(new RelistHandler(node, led).operation());
    return all;
  }

  CompletableFuture<RestoreReport> restoreReport() {
    return reports.next();
  }

  @Override
  public List<TieredPartition> partitions() {
    return Stream.of(
            led.reports().stream(),
            unlisted.reports(),
            missing.reports(),
            shared.report().stream(),
            access.ownership().report().stream())
        .flatMap(each -> each)
        .toList();
  }

  @Override
  public Traffic copies() {
    return objects.copies();
  }

  @Override
  public Traffic deletions() {
    return objects.deletions();
  }

  @Override
  public Traffic fetches() {
    StoreReader.Stats stats = reader.stats();
    return new Traffic(stats.requests(), stats.bytes(), stats.errors());
  }

  @Override
  public long cacheBytes() {
    return reader.stats().cacheBytes();
  }

  /**
   * Stops tiered storage: first closes everything on which its threads may block, then joins the
   * threads.
   */
  @Override
  public void close() {
    tasks.stop();
    uploaders.stop();
    store.close();
    shared.close();
    commands.close();
    searches.close();
    restores.close();
    coordinator.runtime().close();
    reader.close();
    tasks.join();
    uploaders.join();
  }
}
