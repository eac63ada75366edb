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

  /** The pause before another try, where no event announces that it may succeed. */
  private static final long RETRY_NANOS = 50 * MILLISECOND_NANOS;

  /** The interval of heartbeats while the broker waits to be unfenced or to be allowed to stop. */
  private static final long IMPATIENT_NANOS = 20 * MILLISECOND_NANOS;

  /** The time limit for handing over. */
  private static final long LEAVE_NANOS = 5_000 * MILLISECOND_NANOS;

  /**
   * A broker leaves without handing over if it has had no response for its interval and this time.
   */
  private static final long NO_RESPONSE_NANOS = 1_000 * MILLISECOND_NANOS;

  private static final long REPEAT_LOG_NANOS = 5_000 * MILLISECOND_NANOS;

  /** A cluster whose nodes start together may need this long to elect its active controller. */
  private static final long PATIENCE_NANOS = 15_000 * MILLISECOND_NANOS;

  private static final long NONE = -1;

  /**
   * The state of a broker's disks.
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

  /** The epoch of this incarnation's registration, or {@link #NONE}. */
  private volatile long epoch = NONE;

  private volatile Optional<BrokerImage> known = Optional.empty();
  private volatile List<Uuid> cordoned = List.of();

  // Only the thread uses these.
  private long previousEpoch;
  private long lastResponseNanos;
  private boolean waitsForSession;
  private final long beganNanos;

  /**
   * Begins to register.
   *
   * @param settings the intervals and time limits
   * @param files the notes in this broker's data directories about earlier registrations
   * @param health called for each heartbeat; must not wait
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
    previousEpoch = files.leftWithEpoch();
    this.controller = controller;
    this.health = health;
    this.activeController = activeController;
    signal = new Signal(world);
    responses = new ControllerResponses(signal, timeoutMs() * MILLISECOND_NANOS);
    lastResponseNanos = world.clock().nanoTime();
    repeated = new RareLog(world.clock(), REPEAT_LOG_NANOS, 1);
    beganNanos = lastResponseNanos;
    controller.onImage(this::see);
    controller.onLeadership(leadership -> signal.abandonAwait());
    thread = world.threads().startPlatform("barnabas-broker-lifecycle", this::run);
  }

  /**
   * Completes with an empty value when this broker is unfenced and this node knows that. Completes
   * with one sentence for the operator if the broker can never join.
   */
  public CompletableFuture<Optional<String>> joined() {
    return joined;
  }

  /**
   * Sends a heartbeat at once, without waiting for the next interval. For any thread; never waits.
   */
  public void report() {
    signal.wake();
  }

  /** Called with each new image, which may change this broker's registration. */
  private void see(ClusterImage image) {
    Optional<BrokerImage> now = image.broker(self.id());
    if (!now.equals(known) || !files.cordoned().equals(cordoned)) {
      known = now;
      signal.wake();
    }
    now.filter(each -> each.incarnation().equals(self.incarnation()) && !each.fenced())
        .ifPresent(this::takesPart);
  }

  private void takesPart(BrokerImage broker) {
    if (joined.complete(Optional.empty())) {
      LOG.info("This broker has joined the cluster, with broker epoch {}", broker.epoch());
    }
  }

  private void run() {
    while (!signal.isClosed()) {
      if (epoch == NONE) {
        register();
      } else {
        if (!knowsOfRegistration()) {
          signal.pause(settings.heartbeatIntervalMs() * MILLISECOND_NANOS);
        }
        beat();
      }
    }
  }

  private boolean knowsOfRegistration() {
    return controller.image().broker(self.id()).filter(each -> each.epoch() >= epoch).isPresent();
  }

  // --- registering

  /**
   * Notes the attempt in the files before registering. The cluster may accept the registration and
   * this broker may die before it hears of that. Without the note, its next start would take its
   * own files for an old copy.
   */
  private void register() {
    if (!isNoted(() -> files.beginRegistration(self.incarnation()))) {
      return;
    }
    Optional<BrokerRegistrationResponseData> response =
        ask(registration(), BrokerRegistrationResponseData.class);
    Errors error = response.map(a -> Errors.forCode(a.errorCode())).orElse(Errors.NOT_CONTROLLER);
    switch (error) {
      case NONE -> registered(response.orElseThrow().brokerEpoch());
      case INCONSISTENT_CLUSTER_ID ->
          refused("this node belongs to cluster %s, and they do not".formatted(self.clusterId()));
      case UNSUPPORTED_VERSION ->
          refused(
              "the cluster uses a feature level that this release does not support; start"
                  + " the release that the other nodes run");
      case INVALID_REQUEST, INVALID_REGISTRATION, UNKNOWN_SERVER_ERROR ->
          refused("they refuse its registration: " + error.message());
      case DUPLICATE_BROKER_REGISTRATION -> waitForEarlierSession();
      default -> {
        // The first failures are not logged: the controllers may still be starting.
        if (world.clock().nanoTime() - beganNanos >= PATIENCE_NANOS) {
          logNowAndThen(
              "This broker cannot register: "
                  + response.map(told -> error.message()).orElseGet(responses::failure));
        }
        signal.pause(RETRY_NANOS);
      }
    }
  }

  /**
   * Another registration of this id is usually the previous process of this node, whose session has
   * not ended yet. If it lasts, another process uses the id.
   */
  private void waitForEarlierSession() {
    long sessionNanos = settings.sessionTimeoutMs() * MILLISECOND_NANOS;
    if (world.clock().nanoTime() - beganNanos > 2 * sessionNanos) {
      logNowAndThen("Another node with node.id=%s seems to be running".formatted(self.id()));
    } else if (!waitsForSession) {
      waitsForSession = true;
      LOG.info(
          "This broker waits for the session of its previous start to end, for at most {}" + " ms",
          settings.sessionTimeoutMs());
    }
    signal.pause(RETRY_NANOS);
  }

  /**
   * Notes the epoch before the first heartbeat, because the broker may become a leader after that.
   */
  private void registered(long newEpoch) {
    if (isNoted(() -> files.useWithEpoch(newEpoch))) {
      epoch = newEpoch;
      previousEpoch = newEpoch;
      see(controller.image());
    }
  }

  private interface Noting {
    void run() throws IOException;
  }

  private boolean isNoted(Noting noting) {
    try {
      noting.run();
      return true;
    } catch (IOException | KafkaStorageException e) {
      logNowAndThen(
          "This broker cannot record its registration in its data directories: " + e.getMessage());
      signal.pause(RETRY_NANOS);
      return false;
    }
  }

  private void refused(String why) {
    String sentence = "The other nodes reject this broker: " + why;
    if (!joined.complete(Optional.of(sentence))) {
      logNowAndThen(sentence);
    }
    signal.pause(REPEAT_LOG_NANOS);
  }

  private void logNowAndThen(String sentence) {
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
            .setLogDirs(notedDirectories())
            .setPreviousBrokerEpoch(previousEpoch);
    MembershipFields.addUsedEpoch(request, files.usedWithEpoch(), files.begunRegistrations());
    files
        .deferredFsyncTopics()
        .ifPresent(topics -> MembershipFields.addUnflushedTopics(request, topics));
    StaleDirectories.in(request, files.usedEarlier());
    if (files.restored().isAny()) {
      TaggedField.RESTORED.mark(request);
    }
    return request;
  }

  /**
   * A directory that has failed has no note of this registration. If the cluster counted it as
   * used, it would look like an old copy after its repair.
   */
  private List<Uuid> notedDirectories() {
    Set<Uuid> failed = files.failed();
    List<Uuid> noted = self.directories().stream().filter(each -> !failed.contains(each)).toList();
    // An empty list would mean that the directories are not known.
    return noted.isEmpty() ? self.directories() : noted;
  }

  // --- reporting

  private void beat() {
    Health now = health.get();
    cordoned = files.cordoned();
    BrokerHeartbeatRequestData report =
        new BrokerHeartbeatRequestData()
            .setBrokerId(self.id())
            .setBrokerEpoch(epoch)
            .setCurrentMetadataOffset(controller.image().version())
            .setWantFence(now.isHung())
            .setWantShutDown(wantShutDown)
            .setOfflineLogDirs(now.offlineDirectories())
            .setCordonedLogDirs(cordoned);
    MembershipFields.addFullDirectories(report, now.fullDirectories());
    if (knowsOfRegistration()) {
      files.restored().see(controller.image(), self.id());
    }
    if (files.restored().isAny()) {
      TaggedField.RESTORED.mark(report);
    }
    Optional<BrokerHeartbeatResponseData> response = ask(report, BrokerHeartbeatResponseData.class);
    Errors error = response.map(a -> Errors.forCode(a.errorCode())).orElse(Errors.NOT_CONTROLLER);
    switch (error) {
      case NONE -> {
        lastResponseNanos = world.clock().nanoTime();
        signal.pause(heard(response.orElseThrow(), now));
      }
      case STALE_BROKER_EPOCH, BROKER_ID_NOT_REGISTERED -> {
        LOG.info(
            "The active controller has no valid registration of this broker, so it registers again:"
                + " {}",
            error.message());
        epoch = NONE;
      }
      default -> {
        checkNoResponse();
        signal.pause(RETRY_NANOS);
      }
    }
  }

  /** Returns the pause before the next heartbeat. */
  private long heard(BrokerHeartbeatResponseData response, Health reported) {
    if (response.shouldShutDown()) {
      released.complete(null);
    }
    boolean wantsIn = !reported.isHung() && !wantShutDown;
    boolean waits = wantsIn ? response.isFenced() : wantShutDown && !response.shouldShutDown();
    return waits ? IMPATIENT_NANOS : settings.heartbeatIntervalMs() * MILLISECOND_NANOS;
  }

  private void checkNoResponse() {
    long dueNanos = lastResponseNanos + settings.heartbeatIntervalMs() * MILLISECOND_NANOS;
    if (wantShutDown && world.clock().nanoTime() - dueNanos > NO_RESPONSE_NANOS) {
      released.complete(null);
    }
  }

  private <A> Optional<A> ask(ApiMessage request, Class<A> response) {
    return responses.await(() -> activeController.ask(request, timeoutMs()), response);
  }

  private int timeoutMs() {
    return settings.sessionTimeoutMs() / 2;
  }

  // --- leaving

  /**
   * Has the cluster move this broker's leaderships to other brokers, for at most a few seconds,
   * then ends the heartbeats.
   */
  @Override
  public void close() {
    if (settings.controlledShutdown() && epoch != NONE && joined.isDone()) {
      wantShutDown = true;
      signal.wake();
      Signal leaving = new Signal(world);
      leaving.await(released, LEAVE_NANOS);
      if (!released.isDone()) {
        LOG.warn(
            "This broker stops before other brokers have taken over all partitions that it leads");
      }
    }
    signal.close();
    thread.join();
  }
}
