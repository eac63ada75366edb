package io.barnabas.control.membership;

import io.barnabas.control.ActiveController;
import io.barnabas.control.Controller;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.RareLog;
import io.barnabas.world.Signal;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData.Feature;
import org.apache.kafka.common.message.BrokerRegistrationRequestData.FeatureCollection;
import org.apache.kafka.common.message.BrokerRegistrationRequestData.Listener;
import org.apache.kafka.common.message.BrokerRegistrationRequestData.ListenerCollection;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's membership as a broker. Registers with the active controller, sends heartbeats, and
 * hands its leaderships over before it stops. All of that runs on one thread of its own.
 */
public final class BrokerLifecycle implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerLifecycle.class);
  private static final long MILLISECOND_NANOS = 1_000_000;

  /** The pause before a failed registration or heartbeat is retried. */
  private static final long RETRY_NANOS = 50 * MILLISECOND_NANOS;

  /** The interval of heartbeats while the broker waits to be unfenced or to be allowed to stop. */
  private static final long FAST_HEARTBEAT_NANOS = 20 * MILLISECOND_NANOS;

  /** How long a stopping broker waits for other brokers to take over its leaderships. */
  private static final long CONTROLLED_SHUTDOWN_NANOS = 5_000 * MILLISECOND_NANOS;

  /**
   * A stopping broker no longer waits to hand over its leaderships if the controller has not
   * responded for one heartbeat interval plus this time.
   */
  private static final long NO_RESPONSE_NANOS = 1_000 * MILLISECOND_NANOS;

  /**
   * Each replica extends both waits of a stopping broker by this time, because the controller does
   * not respond until it has changed all their partitions.
   */
  private static final long HAND_OVER_NANOS_PER_REPLICA = MILLISECOND_NANOS;

  /** The limit of that extension, well below the time after which service managers kill a node. */
  private static final long MAX_HAND_OVER_NANOS = 60_000 * MILLISECOND_NANOS;

  private static final long REPEAT_LOG_NANOS = 5_000 * MILLISECOND_NANOS;

  /**
   * For this long after startup, failed registrations are not logged, because nodes that start
   * together may need this time to elect an active controller.
   */
  private static final long QUIET_STARTUP_NANOS = 15_000 * MILLISECOND_NANOS;

  private static final long NONE = -1;

  /**
   * The state of a broker's disks, as reported in its heartbeats.
   *
   * @param isHung whether a hung disk should keep the broker from leading partitions
   * @param fullDirectories the directories without free space for more records
   */
  public record Health(boolean isHung, List<Uuid> offlineDirectories, List<Uuid> fullDirectories) {
    public static final Health GOOD = new Health(false, List.of(), List.of());

    public Health {
      offlineDirectories = List.copyOf(offlineDirectories);
      fullDirectories = List.copyOf(fullDirectories);
    }
  }

  private final World world;
  private final NodeIdentity self;
  private final SessionSettings settings;
  private final Controller controller;
  private final ActiveController activeController;
  private final BrokerFiles files;
  private final Supplier<Health> health;
  private final Signal signal;
  private final ControllerResponses responses;
  private final RareLog repeated;
  private final CompletableFuture<Optional<String>> joined = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final WorldThread thread;

  private volatile boolean wantShutDown;

  /** The time that the controller gets for this broker's replicas. Set before wantShutDown. */
  private volatile long handOverNanos;

  /**
   * The broker epoch of this process's registration, or {@link #NONE} while it is not registered.
   */
  private volatile long epoch = NONE;

  private volatile Optional<BrokerImage> known = Optional.empty();
  private volatile List<Uuid> cordoned = List.of();

  // Only the lifecycle thread uses the following fields.
  private long previousEpoch;
  private long lastResponseNanos;
  private boolean waitsForSession;
  private final long beganNanos;

  /**
   * Starts the thread that registers this broker and sends its heartbeats.
   *
   * @param settings the intervals and time limits
   * @param files what this broker's data directories record about earlier registrations
   * @param health called for each heartbeat; must not block
   */
  public BrokerLifecycle(
      World world,
      NodeIdentity self,
      SessionSettings settings,
      BrokerFiles files,
      Controller controller,
      ActiveController activeController,
      Supplier<Health> health) {
    this.world = world;
    this.self = self;
    this.settings = settings;
    this.files = files;
    previousEpoch = files.cleanShutdownEpoch();
    this.controller = controller;
    this.health = health;
    this.activeController = activeController;
    signal = new Signal(world);
    responses = new ControllerResponses(signal, timeoutMs() * MILLISECOND_NANOS);
    lastResponseNanos = world.clock().nanoTime();
    repeated = new RareLog(world.clock(), REPEAT_LOG_NANOS, 1);
    beganNanos = lastResponseNanos;
    controller.onImage(this::onImage);
    controller.onLeadership(leadership -> signal.abandonAwait());
    thread = world.threads().startPlatform("barnabas-broker-lifecycle", this::run);
  }

  /**
   * Returns a future that completes with an empty value when this node's image shows the broker as
   * unfenced, or with a sentence for the operator if the broker can never join the cluster.
   */
  public CompletableFuture<Optional<String>> joined() {
    return joined;
  }

  /**
   * Makes the lifecycle thread send a heartbeat without waiting for the next interval. Any thread
   * may call this; it never blocks.
   */
  public void sendHeartbeatNow() {
    signal.wake();
  }

  /**
   * Handles a new metadata image. Wakes the lifecycle thread if this broker's registration or
   * cordoned directories have changed, and completes the join once the broker is unfenced.
   */
  private void onImage(ClusterImage image) {
    Optional<BrokerImage> now = image.broker(self.id());
    if (!now.equals(known) || !files.cordonedDirectories().equals(cordoned)) {
      known = now;
      signal.wake();
    }
    now.filter(each -> each.incarnation().equals(self.incarnation()) && !each.fenced())
        .ifPresent(this::markJoined);
  }

  private void markJoined(BrokerImage broker) {
    if (joined.complete(Optional.empty())) {
      LOG.info("This broker has joined the cluster, with broker epoch {}", broker.epoch());
    }
  }

  private void run() {
    while (!signal.isClosed()) {
      if (epoch == NONE) {
        register();
      } else {
        if (!isRegistrationInImage()) {
          signal.pause(settings.heartbeatIntervalMs() * MILLISECOND_NANOS);
        }
        sendHeartbeat();
      }
    }
  }

  private boolean isRegistrationInImage() {
    return controller.image().broker(self.id()).filter(each -> each.epoch() >= epoch).isPresent();
  }

  // --- registering

  /**
   * Makes one attempt to register this broker with the active controller. The attempt is recorded
   * in the data directories first, because the broker may die after the controller has accepted it
   * and before the response arrives. Without that record, the directories would look like an old
   * copy at the next start.
   */
  private void register() {
    if (!tryWriteToDirectories(() -> files.beginRegistration(self.incarnation()))) {
      return;
    }
    Optional<BrokerRegistrationResponseData> response =
        sendToController(registration(), BrokerRegistrationResponseData.class);
    Errors error = response.map(a -> Errors.forCode(a.errorCode())).orElse(Errors.NOT_CONTROLLER);
    switch (error) {
      case NONE -> onRegistered(response.orElseThrow().brokerEpoch());
      case INCONSISTENT_CLUSTER_ID ->
          onRegistrationRefused(
              "this node belongs to cluster %s, and they do not".formatted(self.clusterId()));
      case UNSUPPORTED_VERSION ->
          onRegistrationRefused(
              "the cluster uses a feature level that this release does not support; start"
                  + " the release that the other nodes run");
      case INVALID_REQUEST, INVALID_REGISTRATION, UNKNOWN_SERVER_ERROR ->
          onRegistrationRefused("they refuse its registration: " + error.message());
      case DUPLICATE_BROKER_REGISTRATION -> waitForEarlierSession();
      default -> {
        // The first failures are not logged: the controllers may still be starting.
        if (world.clock().nanoTime() - beganNanos >= QUIET_STARTUP_NANOS) {
          warnRateLimited(
              "This broker cannot register: "
                  + response.map(told -> error.message()).orElseGet(responses::failure));
        }
        signal.pause(RETRY_NANOS);
      }
    }
  }

  /**
   * Logs and pauses after a registration was refused as a duplicate. Usually the session of this
   * node's previous process has not ended yet. If the refusals continue, another process uses the
   * same node ID.
   */
  private void waitForEarlierSession() {
    long sessionNanos = settings.sessionTimeoutMs() * MILLISECOND_NANOS;
    if (world.clock().nanoTime() - beganNanos > 2 * sessionNanos) {
      warnRateLimited("Another node with node.id=%s seems to be running".formatted(self.id()));
    } else if (!waitsForSession) {
      waitsForSession = true;
      LOG.info(
          "This broker waits for the session of its previous start to end, for at most {}" + " ms",
          settings.sessionTimeoutMs());
    }
    signal.pause(RETRY_NANOS);
  }

  /**
   * Handles a successful registration. Records the new broker epoch in the data directories before
   * the first heartbeat, after which the broker may become a leader.
   */
  private void onRegistered(long newEpoch) {
    if (tryWriteToDirectories(() -> files.recordBrokerEpoch(newEpoch))) {
      epoch = newEpoch;
      previousEpoch = newEpoch;
      onImage(controller.image());
    }
  }

  private interface DirectoryWrite {
    void run() throws IOException;
  }

  private boolean tryWriteToDirectories(DirectoryWrite noting) {
    try {
      noting.run();
      return true;
    } catch (IOException | KafkaStorageException e) {
      warnRateLimited(
          "This broker cannot record its registration in its data directories: " + e.getMessage());
      signal.pause(RETRY_NANOS);
      return false;
    }
  }

  private void onRegistrationRefused(String why) {
    String sentence = "The other nodes reject this broker: " + why;
    if (!joined.complete(Optional.of(sentence))) {
      warnRateLimited(sentence);
    }
    signal.pause(REPEAT_LOG_NANOS);
  }

  private void warnRateLimited(String sentence) {
    if (repeated.isDue("registration")) {
      LOG.warn("{}; trying again", sentence);
    }
  }

  private BrokerRegistrationRequestData registration() {
    ListenerCollection listeners = new ListenerCollection();
    for (MetadataRecord.Endpoint endpoint : self.brokerEndpoints()) {
      listeners.add(
          new Listener()
              .setName(endpoint.listener())
              .setHost(endpoint.host())
              .setPort(endpoint.port())
              .setSecurityProtocol(SecurityProtocol.forName(endpoint.securityProtocol()).id));
    }
    FeatureCollection features = new FeatureCollection();
    for (MetadataRecord.FeatureRange range : self.features()) {
      features.add(
          new Feature()
              .setName(range.name())
              .setMinSupportedVersion(range.minLevel())
              .setMaxSupportedVersion(range.maxLevel()));
    }
    BrokerRegistrationRequestData request =
        new BrokerRegistrationRequestData()
            .setBrokerId(self.id())
            .setClusterId(self.clusterId())
            .setIncarnationId(self.incarnation())
            .setListeners(listeners)
            .setFeatures(features)
            .setRack(self.rack().orElse(null))
            .setLogDirs(directoriesToRegister())
            .setPreviousBrokerEpoch(previousEpoch);
    MembershipFields.addUsedEpoch(request, files.lastUsedEpoch(), files.begunRegistrations());
    files
        .deferredFsyncTopics()
        .ifPresent(topics -> MembershipFields.addUnflushedTopics(request, topics));
    StaleDirectories.addTo(request, files.directoriesWithOlderEpoch());
    if (files.restored().hasMarkedDirectory()) {
      TaggedField.RESTORED.mark(request);
    }
    return request;
  }

  /**
   * Returns the data directories to list in the registration: those that have not failed. A failed
   * directory cannot record this registration, so if it were listed, it would look like an old copy
   * after its repair.
   */
  private List<Uuid> directoriesToRegister() {
    Set<Uuid> failed = files.failedDirectories();
    List<Uuid> noted = self.directories().stream().filter(each -> !failed.contains(each)).toList();
    // An empty list would mean that the directories are not known.
    return noted.isEmpty() ? self.directories() : noted;
  }

  // --- heartbeats

  /**
   * Returns the version of this node's image, but less than the broker epoch until the image has
   * the registration. A registration in several parts takes effect at a later version than its
   * epoch, and the controller must not unfence the broker before that.
   */
  private long reportedVersion() {
    long limit = isRegistrationInImage() ? Long.MAX_VALUE : epoch - 1;
    return Math.min(controller.image().version(), limit);
  }

  private void sendHeartbeat() {
    Health now = health.get();
    cordoned = files.cordonedDirectories();
    BrokerHeartbeatRequestData report =
        new BrokerHeartbeatRequestData()
            .setBrokerId(self.id())
            .setBrokerEpoch(epoch)
            .setCurrentMetadataOffset(reportedVersion())
            .setWantFence(now.isHung())
            .setWantShutDown(wantShutDown)
            .setOfflineLogDirs(now.offlineDirectories())
            .setCordonedLogDirs(cordoned);
    MembershipFields.addFullDirectories(report, now.fullDirectories());
    if (isRegistrationInImage()) {
      files.restored().removeMarksIfInSync(controller.image(), self.id());
    }
    if (files.restored().hasMarkedDirectory()) {
      TaggedField.RESTORED.mark(report);
    }
    Optional<BrokerHeartbeatResponseData> response =
        sendToController(report, BrokerHeartbeatResponseData.class);
    Errors error = response.map(a -> Errors.forCode(a.errorCode())).orElse(Errors.NOT_CONTROLLER);
    switch (error) {
      case NONE -> {
        lastResponseNanos = world.clock().nanoTime();
        signal.pause(handleHeartbeatResponse(response.orElseThrow(), now));
      }
      case STALE_BROKER_EPOCH, BROKER_ID_NOT_REGISTERED -> {
        LOG.info(
            "The active controller has no valid registration of this broker, so it registers again:"
                + " {}",
            error.message());
        epoch = NONE;
      }
      default -> {
        allowShutdownIfControllerSilent();
        signal.pause(RETRY_NANOS);
      }
    }
  }

  /**
   * Handles a successful heartbeat response, and returns the pause before the next heartbeat in
   * nanoseconds.
   */
  private long handleHeartbeatResponse(BrokerHeartbeatResponseData response, Health reported) {
    if (response.shouldShutDown()) {
      released.complete(null);
    }
    boolean wantsIn = !reported.isHung() && !wantShutDown;
    boolean waits = wantsIn ? response.isFenced() : wantShutDown && !response.shouldShutDown();
    return waits ? FAST_HEARTBEAT_NANOS : settings.heartbeatIntervalMs() * MILLISECOND_NANOS;
  }

  private void allowShutdownIfControllerSilent() {
    long dueNanos = lastResponseNanos + settings.heartbeatIntervalMs() * MILLISECOND_NANOS;
    // Without a leader of the quorum, as when a whole cluster stops, no hand-over is in progress.
    long busyNanos = controller.leadership().leaderId().isPresent() ? handOverNanos : 0;
    if (wantShutDown
        && world.clock().nanoTime() - dueNanos > NO_RESPONSE_NANOS + busyNanos
        && released.complete(null)) {
      LOG.info(
          "No active controller responds, so this broker stops without handing over its"
              + " partitions");
    }
  }

  private <A> Optional<A> sendToController(ApiMessage request, Class<A> response) {
    return responses.await(() -> activeController.send(request, timeoutMs()), response);
  }

  private int timeoutMs() {
    return settings.sessionTimeoutMs() / 2;
  }

  // --- shutting down

  /**
   * Performs a controlled shutdown: asks the controller to move this broker's leaderships to other
   * brokers, waits for a limited time, and stops the heartbeats.
   */
  @Override
  public void close() {
    if (settings.controlledShutdown() && epoch != NONE && joined.isDone()) {
      handOverNanos = Math.min(replicaCount() * HAND_OVER_NANOS_PER_REPLICA, MAX_HAND_OVER_NANOS);
      wantShutDown = true;
      signal.wake();
      Signal leaving = new Signal(world);
      leaving.await(released, CONTROLLED_SHUTDOWN_NANOS + handOverNanos);
      if (!released.isDone()) {
        LOG.warn(
            "This broker stops before other brokers have taken over all partitions that it leads");
      }
    }
    signal.close();
    thread.join();
  }

  private long replicaCount() {
    return controller.image().topics().values().stream()
        .flatMap(topic -> topic.partitions().values().stream())
        .filter(partition -> partition.replicas().contains(self.id()))
        .count();
  }
}
