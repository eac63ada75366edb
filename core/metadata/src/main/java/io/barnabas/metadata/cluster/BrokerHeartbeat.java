package io.barnabas.metadata.cluster;

import io.barnabas.metadata.Cause;
import io.barnabas.metadata.Causes;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MetadataRecord.BrokerImage;
import io.barnabas.metadata.MetadataRecord.FormerDirectory;
import io.barnabas.metadata.partition.Elections;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.StaleBrokerEpochException;

/**
 * The command for a broker's heartbeat, in which the broker reports its disks and asks to be
 * unfenced, to be fenced, or to shut down.
 *
 * @param appliedVersion the version of the newest image that the broker has
 * @param wantFence whether it asks to lead nothing for now. If no other broker can lead some
 *     partition, it keeps leading that one and is not fenced
 * @param wantShutDown whether it asks to stop once it leads nothing
 * @param offlineDirectories its data directories that have failed
 * @param cordonedDirectories its directories that get no new replicas; empty if the heartbeat does
 *     not say
 * @param fullDirectories its directories without free space for more records. Other brokers should
 *     lead the partitions there
 */
public record BrokerHeartbeat(
    int id,
    long epoch,
    long appliedVersion,
    boolean wantFence,
    boolean wantShutDown,
    List<Uuid> offlineDirectories,
    Optional<List<Uuid>> cordonedDirectories,
    List<Uuid> fullDirectories)
    implements Command<BrokerHeartbeat.Response> {
  public BrokerHeartbeat {
    offlineDirectories = List.copyOf(offlineDirectories);
    cordonedDirectories = cordonedDirectories.map(List::copyOf);
    fullDirectories = List.copyOf(fullDirectories);
  }

  @Override
  public boolean isFromClusterNode() {
    return true;
  }

  /**
   * Decides the heartbeat. Usually there are no records; if the broker's state or directories have
   * changed, the records include the resulting elections.
   *
   * @throws BrokerIdNotRegisteredException if there is no such broker
   * @throws StaleBrokerEpochException if it has registered again since
   */
  @Override
  public Decision<Response> decide(ClusterImage image, long nowMs) {
    BrokerImage broker = sender(image);
    boolean caughtUp = isCaughtUp(image);
    State next = nextState(image, broker, caughtUp);
    List<MetadataRecord> records = new ArrayList<>();
    BrokerImage online = withReportedFullDirectories(withReportedCordons(withoutOffline(broker)));
    if (!online.equals(broker)) {
      records.add(new MetadataRecord.BrokerRegistered(online));
    }
    MetadataRecord.BrokerChanged part =
        new MetadataRecord.BrokerChanged(
            id,
            epoch,
            next.fenced(),
            next.inControlledShutdown(),
            next.hangs(),
            Cause.of(causeOf(broker, next), id));
    Causes trigger = Causes.of(Cause.Type.REPLICA_RETURNED, id);
    if (!online.withStateFrom(part).equals(online)) {
      records.add(part);
      trigger = part.cause().canCostLeadershipOrIsr() ? Causes.of(part.cause()) : trigger;
    }
    if (!records.isEmpty()) {
      records.addAll(new Elections(image.apply(records)).changesAfterBrokerChange(id, trigger));
    }
    return new Decision<>(records, new Response(caughtUp, next.fenced(), next.shouldShutDown()));
  }

  /**
   * Returns the response that reflects the broker's current state, for use while this heartbeat's
   * changes are not committed; empty if the heartbeat will be refused.
   */
  public Optional<Response> provisionalResponse(ClusterImage image) {
    return image
        .broker(id)
        .filter(broker -> broker.epoch() == epoch)
        .map(broker -> new Response(isCaughtUp(image), broker.fenced(), false));
  }

  private boolean isCaughtUp(ClusterImage image) {
    return appliedVersion >= Math.min(epoch, image.version());
  }

  private BrokerImage sender(ClusterImage image) {
    BrokerImage broker = image.brokers().get(id);
    if (broker == null) {
      throw new BrokerIdNotRegisteredException("Broker %s is not registered".formatted(id));
    }
    if (broker.epoch() != epoch) {
      throw new StaleBrokerEpochException(
          "Expected broker epoch %s, but got broker epoch %s".formatted(broker.epoch(), epoch));
    }
    return broker;
  }

  private record State(
      boolean fenced, boolean inControlledShutdown, boolean hangs, boolean shouldShutDown) {}

  private State nextState(ClusterImage image, BrokerImage broker, boolean caughtUp) {
    boolean cannotServe = cannotServe(image, broker);
    if (broker.fenced()) {
      boolean joins = !wantShutDown && !cannotServe && caughtUp;
      return new State(
          !joins, !joins && broker.inControlledShutdown(), joins && wantFence, wantShutDown);
    }
    if (cannotServe) {
      return new State(true, wantShutDown, false, wantShutDown);
    }
    if (wantShutDown) {
      boolean leads = broker.isActive() && Elections.leadsAny(image, id);
      return new State(!leads, true, false, !leads);
    }
    return new State(false, false, wantFence, false);
  }

  /** Returns the cause to record if this heartbeat moves the broker to the given state. */
  private Cause.Type causeOf(BrokerImage broker, State next) {
    if (broker.fenced()) {
      return Cause.Type.HEARTBEAT;
    } else if (hasNoDirectoryLeft(broker)) {
      return Cause.Type.DISK_FAILED;
    } else if (wantShutDown) {
      return Cause.Type.CONTROLLED_SHUTDOWN;
    }
    return next.fenced() || next.hangs() ? Cause.Type.DISK_HUNG : Cause.Type.DISK_RESPONDS;
  }

  private boolean cannotServe(ClusterImage image, BrokerImage broker) {
    return hasNoDirectoryLeft(broker)
        || (wantFence && !new Elections(image).isOnlyPossibleLeader(broker));
  }

  private boolean hasNoDirectoryLeft(BrokerImage broker) {
    return !broker.directories().isEmpty() && offlineDirectories.containsAll(broker.directories());
  }

  private BrokerImage withReportedCordons(BrokerImage broker) {
    return cordonedDirectories
        .map(all -> broker.directories().stream().filter(all::contains).toList())
        .map(broker::withCordonedDirectories)
        .orElse(broker);
  }

  private BrokerImage withReportedFullDirectories(BrokerImage broker) {
    return broker.withFullDirectories(
        broker.directories().stream().filter(fullDirectories::contains).toList());
  }

  /**
   * Returns the broker with its failed directories moved to its former directories, since they may
   * return. If all have failed, the broker is unchanged, because an empty list would mean that its
   * directories are unknown.
   */
  private BrokerImage withoutOffline(BrokerImage broker) {
    if (hasNoDirectoryLeft(broker)
        || offlineDirectories.stream().noneMatch(broker.directories()::contains)) {
      return broker;
    }
    List<FormerDirectory> former = new ArrayList<>(broker.former());
    List<Uuid> remaining = new ArrayList<>();
    for (Uuid each : broker.directories()) {
      if (offlineDirectories.contains(each)) {
        former.removeIf(earlier -> earlier.id().equals(each));
        former.add(new FormerDirectory(each, epoch));
      } else {
        remaining.add(each);
      }
    }
    return broker.withDirectories(remaining, former);
  }

  /**
   * The controller's response to a heartbeat.
   *
   * @param caughtUp whether the broker's metadata includes its own registration
   * @param fenced whether it leads nothing and is hidden from clients
   * @param shouldShutDown whether it no longer leads anything, so that it can stop
   */
  public record Response(boolean caughtUp, boolean fenced, boolean shouldShutDown) {}
}
