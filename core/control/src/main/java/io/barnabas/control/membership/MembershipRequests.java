package io.barnabas.control.membership;

import io.barnabas.control.Controller;
import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.Endpoint;
import io.barnabas.metadata.MetadataRecord.FeatureRange;
import io.barnabas.metadata.cluster.BrokerHeartbeat;
import io.barnabas.metadata.cluster.ClusterDefaults;
import io.barnabas.metadata.cluster.RebootstrappedBrokers;
import io.barnabas.metadata.cluster.RegisterBroker;
import io.barnabas.metadata.cluster.RegisterController;
import io.barnabas.reports.tags.TaggedField;
import io.barnabas.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InconsistentClusterIdException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.message.BrokerRegistrationRequestData;
import org.apache.kafka.common.message.BrokerRegistrationResponseData;
import org.apache.kafka.common.message.ControllerRegistrationRequestData;
import org.apache.kafka.common.message.ControllerRegistrationResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the registrations of brokers and controllers and the brokers' heartbeats on the active
 * controller, with Kafka's requests and responses. Refuses them while this node is not active.
 * Thread-safe; never blocks.
 */
public final class MembershipRequests {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipRequests.class);

  /** The broker epoch that stands for data directories that no broker has used yet. */
  private static final long UNUSED = -1;

  private final Controller controller;
  private final BrokerSessions sessions;
  private final HeartbeatResponses responses;
  private final ReplicaEndOffsets replicas;

  /**
   * The brokers whose latest heartbeat said that their files were restored from a backup, as a map
   * from broker ID to broker epoch.
   */
  private final Map<Integer, Long> restoredBrokers = new ConcurrentHashMap<>();

  private volatile Runnable onBrokerRegisteredOrRestored = () -> {};

  public MembershipRequests(
      World world, Controller controller, BrokerSessions sessions, ReplicaEndOffsets replicas) {
    this.replicas = replicas;
    responses = new HeartbeatResponses(world.clock(), controller);
    this.controller = controller;
    this.sessions = sessions;
    controller.onLeadership(leadership -> {
      if (!leadership.active()) {
        restoredBrokers.clear();
      }
    });
  }

  /** Returns the client that asks brokers for the end offsets of their logs. */
  public ReplicaEndOffsets replicas() {
    return replicas;
  }

  /**
   * Handles a broker registration, heartbeat or controller registration that this node sends to its
   * own controller.
   */
  public CompletableFuture<? extends ApiMessage> respond(ApiMessage request) {
    return switch (request) {
      case BrokerRegistrationRequestData registration -> register(registration);
      case BrokerHeartbeatRequestData beat -> heartbeat(beat, OptionalLong.empty());
      case ControllerRegistrationRequestData registration -> registerController(registration);
      default -> throw new IllegalArgumentException("Not a membership request: " + request);
    };
  }

  /**
   * Handles BrokerRegistration, which a broker sends when it joins the cluster or restarts. A
   * successful response has the broker epoch.
   */
  public CompletableFuture<BrokerRegistrationResponseData> register(
      BrokerRegistrationRequestData request) {
    return submitRegistration(request)
        .handle((registered, failure) ->
            failure == null
                ? new BrokerRegistrationResponseData().setBrokerEpoch(registered.epoch())
                : new BrokerRegistrationResponseData()
                    .setErrorCode(FutureFailures.error(failure).code()));
  }

  private CompletableFuture<RegisterBroker.Registered> submitRegistration(
      BrokerRegistrationRequestData request) {
    try {
      checkActive();
      ClusterImage before = controller.image();
      RegisterBroker command = command(request, before);
      return controller
          .submit(command)
          .whenComplete((registered, failure) -> {
            if (failure == null) {
              logOldFiles(request, command, before.broker(request.brokerId()));
              warnOfNewMinInsyncReplicas(before, controller.image());
              sessions.removeReplacedSession(request.brokerId(), registered.epoch());
              onBrokerRegisteredOrRestored.run();
            } else if (FutureFailures.cause(failure) instanceof UnsupportedVersionException) {
              LOG.warn(
                  "Broker {} is refused. {}",
                  command.identity().id(),
                  FutureFailures.cause(failure).getMessage());
            }
          });
    } catch (ApiException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Logs a warning if a registration has set the cluster's default min.insync.replicas, because
   * that also affects existing topics without a value of their own.
   */
  private static void warnOfNewMinInsyncReplicas(ClusterImage before, ClusterImage after) {
    Optional<String> minimum = ClusterDefaults.minInsyncReplicas(after);
    if (minimum.isPresent()
        && ClusterDefaults.minInsyncReplicas(before).isEmpty()
        && !before.topics().isEmpty()) {
      LOG.warn(
          "The cluster has {} brokers, so min.insync.replicas is {} from now on, also for topics"
              + " that exist already. Those with two replicas keep 1 as a setting of their own:"
              + " delete it when you give them a third replica",
          after.brokers().size(),
          minimum.get());
    }
  }

  private RegisterBroker command(BrokerRegistrationRequestData request, ClusterImage image) {
    if (!image.clusterId().equals(request.clusterId())) {
      throw new InconsistentClusterIdException(
          "Expected cluster ID %s, but got cluster ID %s"
              .formatted(image.clusterId(), request.clusterId()));
    }
    if (request.isMigratingZkBroker()) {
      throw new BrokerIdNotRegisteredException(
          "Controller does not support registering ZK brokers.");
    }
    Optional<MetadataRecord.BrokerImage> before = image.broker(request.brokerId());
    RegisterBroker.Files files =
        before
            .map(known -> classifyFiles(request, known))
            .orElseGet(() -> classifyFilesOfUnregisteredBroker(request));
    return new RegisterBroker(
        new RegisterBroker.Identity(
            request.brokerId(),
            request.incarnationId(),
            Optional.ofNullable(request.rack()),
            endpoints(request),
            request.logDirs(),
            request.features().stream()
                .map(each ->
                    range(each.name(), each.minSupportedVersion(), each.maxSupportedVersion()))
                .toList()),
        new RegisterBroker.StorageReport(
            files,
            oldDirectories(request, before, files),
            MembershipFields.unflushedTopics(request)),
        new RegisterBroker.Mode(
            sessions.brokersWithoutHeartbeat(),
            before
                .filter(known -> sessions.isAlive(known.id(), known.epoch()))
                .filter(known ->
                    !isSuccessor(request, known)
                        || !sessions.isPresumedGone(known.id(), known.epoch()))
                .isPresent(),
            false));
  }

  /**
   * Returns the registering broker's data directories that are older than its last registration,
   * each with the broker epoch of its last use.
   */
  private static Map<Uuid, Long> oldDirectories(
      BrokerRegistrationRequestData request,
      Optional<MetadataRecord.BrokerImage> before,
      RegisterBroker.Files files) {
    Map<Uuid, Long> old = new HashMap<>();
    if (files == RegisterBroker.Files.OLD) {
      request
          .logDirs()
          .forEach(each -> old.put(each, MembershipFields.usedEpoch(request).orElse(UNUSED)));
    }
    before.ifPresent(known -> old.putAll(StaleDirectories.olderThanRegistration(request, known)));
    return old;
  }

  /**
   * Returns whether a registration comes from a broker with the same files and addresses as the
   * registered one. It may be the same broker after a restart, or a copy while the original still
   * runs, so it must not replace a broker that sends heartbeats. Restored files match too, because
   * the operator has declared that the newer ones are gone.
   */
  static boolean isSuccessor(
      BrokerRegistrationRequestData request, MetadataRecord.BrokerImage before) {
    return (MembershipFields.hasFilesOf(request, before) || TaggedField.RESTORED.isIn(request))
        && !before.directories().isEmpty()
        && before.directories().equals(request.logDirs())
        && before.endpoints().equals(endpoints(request));
  }

  /**
   * Logs that a broker has registered with old, new or restored data directories. This is logged
   * once for each start, although a broker may have to register several times.
   */
  private static void logOldFiles(
      BrokerRegistrationRequestData request,
      RegisterBroker command,
      Optional<MetadataRecord.BrokerImage> before) {
    if (command.storage().files() != RegisterBroker.Files.OLD) {
      return;
    }
    if (TaggedField.RESTORED.isIn(request)) {
      LOG.info(
          "Broker {} starts with files that were restored from a backup, or that a crash of Kafka"
              + " has left. They are compared with the files of the other brokers before the broker"
              + " leads with them",
          command.identity().id());
      return;
    }
    long usedEpoch = MembershipFields.usedEpoch(request).orElse(UNUSED);
    if (usedEpoch == UNUSED) {
      LOG.warn(
          "Broker {} starts with new data directories, or ones without a valid broker.epoch, and"
              + " copies its replicas from their leaders. A partition that no other broker can lead"
              + " stays without a leader until the former directories return, or until an unclean"
              + " election. Only directories that hold the newest records need"
              + " \"barnabas restore\"",
          command.identity().id());
      return;
    }
    LOG.warn(
        "Broker {} starts with old or other files: they were last used with epoch {}, and {}. Its"
            + " replicas are out of sync. A partition that no other broker can lead stays without a"
            + " leader until an unclean election. If newer files do not exist any more, stop it,"
            + " run \"barnabas restore\" with its data directories, and start it",
        command.identity().id(),
        usedEpoch,
        before
            .map(known -> "the broker had epoch %s since".formatted(known.epoch()))
            .orElse("the broker was unregistered, so that they cannot be told from old ones"));
  }

  /**
   * Classifies a registering broker's data directories by comparing the epochs that they record
   * with its last registration: cleanly shut down, crashed, or old.
   */
  static RegisterBroker.Files classifyFiles(
      BrokerRegistrationRequestData request, MetadataRecord.BrokerImage before) {
    if (request.previousBrokerEpoch() == before.epoch()) {
      return RegisterBroker.Files.AS_LEFT;
    }
    // An incarnation that registers again has used the files itself.
    boolean again = before.incarnation().equals(request.incarnationId());
    // A cluster that was re-bootstrapped from one node's metadata may lack the last registrations.
    boolean newer =
        RebootstrappedBrokers.isGivenUp(before)
            && MembershipFields.usedEpoch(request).orElse(UNUSED) > before.epoch();
    return again
            || newer
            || MembershipFields.usedEpoch(request).isEmpty()
            || MembershipFields.hasFilesOf(request, before)
        ? RegisterBroker.Files.CRASHED
        : RegisterBroker.Files.OLD;
  }

  /**
   * Classifies the data directories of a broker that has no registration. Directories that were
   * used before count as old, because partitions may rely on records from an earlier registration
   * that they lack.
   */
  private static RegisterBroker.Files classifyFilesOfUnregisteredBroker(
      BrokerRegistrationRequestData request) {
    return MembershipFields.usedEpoch(request).orElse(UNUSED) == UNUSED
        ? RegisterBroker.Files.CRASHED
        : RegisterBroker.Files.OLD;
  }

  private static List<Endpoint> endpoints(BrokerRegistrationRequestData request) {
    return request.listeners().stream()
        .map(each -> endpoint(each.name(), each.securityProtocol(), each.host(), each.port()))
        .toList();
  }

  private static Endpoint endpoint(String name, short protocol, String host, int port) {
    if (!SecurityProtocol.names().contains(protocolName(protocol))) {
      throw new InvalidRequestException("Unknown security protocol " + protocol);
    }
    return new Endpoint(name, protocolName(protocol), host, port);
  }

  private static String protocolName(short protocol) {
    SecurityProtocol known = SecurityProtocol.forId(protocol);
    return known == null ? "" : known.name;
  }

  private static FeatureRange range(String name, short min, short max) {
    return new FeatureRange(name, min, max);
  }

  /**
   * Handles BrokerHeartbeat: renews the broker's session, and fences, unfences or shuts down the
   * broker as its reported state requires.
   *
   * @param connection the ID of the heartbeat's connection; empty if the broker is this node
   */
  public CompletableFuture<BrokerHeartbeatResponseData> heartbeat(
      BrokerHeartbeatRequestData request, OptionalLong connection) {
    return submitHeartbeat(request, connection)
        .handle((heard, failure) ->
            failure == null
                ? new BrokerHeartbeatResponseData()
                    .setIsCaughtUp(heard.caughtUp())
                    .setIsFenced(heard.fenced())
                    .setShouldShutDown(heard.shouldShutDown())
                : new BrokerHeartbeatResponseData()
                    .setErrorCode(FutureFailures.error(failure).code()));
  }

  private CompletableFuture<BrokerHeartbeat.Response> submitHeartbeat(
      BrokerHeartbeatRequestData request, OptionalLong connection) {
    try {
      checkActive();
    } catch (ApiException e) {
      return CompletableFuture.failedFuture(e);
    }
    ClusterImage image = controller.image();
    int id = request.brokerId();
    image
        .broker(id)
        .filter(known -> known.epoch() == request.brokerEpoch())
        .ifPresent(broker -> {
          sessions.recordHeartbeat(broker, connection);
          noteRestored(request);
        });
    BrokerHeartbeat command =
        new BrokerHeartbeat(
            id,
            request.brokerEpoch(),
            request.currentMetadataOffset(),
            request.wantFence(),
            request.wantShutDown(),
            request.offlineLogDirs(),
            Optional.ofNullable(request.cordonedLogDirs()),
            MembershipFields.fullDirectories(request));
    return responses.respondTo(command, image);
  }

  private void noteRestored(BrokerHeartbeatRequestData request) {
    if (!TaggedField.RESTORED.isIn(request)) {
      restoredBrokers.remove(request.brokerId());
    } else if (!Objects.equals(
        restoredBrokers.put(request.brokerId(), request.brokerEpoch()), request.brokerEpoch())) {
      onBrokerRegisteredOrRestored.run();
    }
  }

  /**
   * Returns the brokers whose last heartbeat said that their files were restored from a backup. A
   * broker that has registered again since is left out, because it may have other files now.
   */
  Set<Integer> restoredBrokers(ClusterImage image) {
    return restoredBrokers.entrySet().stream()
        .filter(said ->
            image
                .broker(said.getKey())
                .map(broker -> broker.epoch() == said.getValue())
                .orElse(true))
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Sets the callback that runs when a broker registers or first reports restored files. It must
   * not block.
   */
  void onBrokerRegisteredOrRestored(Runnable listener) {
    onBrokerRegisteredOrRestored = listener;
  }

  public CompletableFuture<ControllerRegistrationResponseData> registerController(
      ControllerRegistrationRequestData request) {
    return submitController(request)
        .handle((registered, failure) ->
            failure == null
                ? new ControllerRegistrationResponseData()
                : new ControllerRegistrationResponseData()
                    .setErrorCode(FutureFailures.error(failure).code())
                    .setErrorMessage(FutureFailures.cause(failure).getMessage()));
  }

  private CompletableFuture<RegisterController.Registered> submitController(
      ControllerRegistrationRequestData request) {
    try {
      checkActive();
      List<Endpoint> endpoints =
          request.listeners().stream()
              .map(each -> endpoint(each.name(), each.securityProtocol(), each.host(), each.port()))
              .toList();
      List<FeatureRange> features =
          request.features().stream()
              .map(each ->
                  range(each.name(), each.minSupportedVersion(), each.maxSupportedVersion()))
              .toList();
      return controller.submit(
          new RegisterController(
              new MetadataRecord.ControllerImage(
                  request.controllerId(), request.incarnationId(), endpoints, features)));
    } catch (ApiException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void checkActive() {
    if (!controller.isActive()) {
      throw new NotControllerException("This node is not the active controller.");
    }
  }
}
