package io.barnabas.clusters.simulation.queues;

import static io.barnabas.clusters.simulation.queues.ShareSessionClient.ACCEPT;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.GAP;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.REJECT;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.RELEASE;
import static io.barnabas.clusters.simulation.queues.ShareSessionClient.RENEW;
import static java.util.Objects.requireNonNull;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Simulation;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.queues.QueueDelivery.RoundTrip;
import io.barnabas.clusters.simulation.queues.QueueLogs.Position;
import io.barnabas.clusters.simulation.queues.ShareSessionClient.Ack;
import io.barnabas.clusters.simulation.queues.ShareSessionClient.Acquired;
import io.barnabas.clusters.simulation.queues.ShareSessionClient.Reply;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.PartitionImage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * A share consumer that accepts, releases, rejects and renews records, stalls on some, and drops
 * its connections. It stays with a leader until that fails it, or until it happens to refresh its
 * metadata. Once the faults are over, it accepts every record.
 */
final class QueueWorker implements Runnable {
  static final int STALL_MS = QueueSettings.LOCK_MS + 400;

  /** Kafka's consumer goes on after these errors of a fetch. */
  private static final Set<Errors> PASSING =
      EnumSet.of(
          Errors.NOT_LEADER_OR_FOLLOWER,
          Errors.REPLICA_NOT_AVAILABLE,
          Errors.KAFKA_STORAGE_ERROR,
          Errors.FENCED_LEADER_EPOCH,
          Errors.UNKNOWN_LEADER_EPOCH,
          Errors.OFFSET_NOT_AVAILABLE,
          Errors.UNKNOWN_TOPIC_OR_PARTITION,
          Errors.UNKNOWN_TOPIC_ID);

  /** A record, and when the work on it is done. */
  private record Work(QueueDelivery delivery, long doneNanos) {}

  private record Stall(boolean forgets, CompletableFuture<Integer> partition) {}

  private record Link(ShareSessionClient session, Map<Position, Work> held) {}

  private final Simulation run;
  private final QueuesFeature feature;
  private final Client client;
  private final ShareMember member;
  private final Map<Integer, Link> links = new TreeMap<>();
  private final boolean recordLimit;
  private final Map<Integer, Integer> leaders = new TreeMap<>();
  private final int maxRecords;
  private final int refreshOneIn;
  private Optional<Stall> stall = Optional.empty();

  QueueWorker(Simulation run, QueuesFeature feature, String name, boolean followsLeaders) {
    this.run = run;
    this.feature = feature;
    client = new Client(run, name);
    member = new ShareMember(run, client);
    maxRecords = run.below(2) == 0 ? 500 : 3 + run.below(20);
    refreshOneIn = followsLeaders ? 1 : 30;
    recordLimit = run.below(2) == 0;
  }

  private Link link(int node) {
    return new Link(
        new ShareSessionClient(feature.jobs(), member, node, recordLimit), new LinkedHashMap<>());
  }

  @Override
  public void run() {
    while (!feature.isDrained()) {
      List<Integer> assigned = member.poll();
      for (int partition : assigned) {
        if (!leaders.containsKey(partition) || run.below(refreshOneIn) == 0) {
          run.leader(QueueCluster.JOBS, partition).ifPresent(node -> leaders.put(partition, node));
        }
      }
      leaders.values().forEach(node -> links.computeIfAbsent(node, this::link));
      stallIfAsked();
      for (Link link : links.values()) {
        List<Integer> wanted =
            assigned.stream()
                .filter(each -> leaders.getOrDefault(each, -1) == link.session().node())
                .toList();
        if (!wanted.isEmpty() || link.session().isOpen()) {
          exchange(link, wanted);
        }
      }
      misbehave();
      boolean hurries =
          run.nodes().isHealed()
              && links.values().stream().anyMatch(link -> !link.held().isEmpty());
      client.sleep(hurries ? 0 : 5 + run.below(100));
    }
  }

  /**
   * As soon as it holds records, it leaves the group and does nothing until their locks have
   * expired. Then it goes on with the partitions and leaders that it had.
   *
   * @param forgets whether it never acknowledges those records
   * @return the partition of one of them; empty if it gets none soon
   */
  Optional<Integer> stall(boolean forgets) {
    Stall asked = new Stall(forgets, new CompletableFuture<>());
    stall = Optional.of(asked);
    run.awaitBriefly(QueueSettings.LOCK_MS, asked.partition()::isDone);
    stall = Optional.empty();
    return Optional.ofNullable(asked.partition().getNow(null));
  }

  private void stallIfAsked() {
    Optional<Position> held =
        links.values().stream().flatMap(link -> link.held().keySet().stream()).findFirst();
    if (stall.isPresent() && held.isPresent()) {
      if (stall.get().forgets()) {
        links.values().forEach(link -> link.held().clear());
      }
      stall.get().partition().complete(held.get().partition());
      member.leave();
      client.sleep(STALL_MS);
    }
  }

  private boolean oneIn(int count) {
    return !run.nodes().isHealed() && run.below(count) == 0;
  }

  private void misbehave() {
    for (Link link : links.values()) {
      if (!link.held().isEmpty() && oneIn(15)) {
        feature.queue().count(QueueCount.DROPPED_CONNECTIONS, 1);
        run.world().breakConnections(client.name(), Nodes.machine(link.session().node()));
      }
    }
    if (oneIn(80)) {
      member.leave();
    } else if (oneIn(80)) {
      client.sleep(QueueSettings.LOCK_MS + run.below(100));
    }
  }

  private void exchange(Link link, List<Integer> wanted) {
    ShareSessionClient session = link.session();
    boolean closes = session.isOpen() && (wanted.isEmpty() || oneIn(30));
    List<Ack> acks = decide(link, !closes && oneIn(3));
    Optional<ClusterImage> before = run.nodes().image(session.node());
    long sentNanos = client.now();
    Reply reply;
    if (closes) {
      reply = session.close(acks);
    } else if (!acks.isEmpty()
        && (oneIn(3)
            || !acks.stream().allMatch(ack -> wanted.contains(ack.position().partition())))) {
      reply = session.acknowledge(acks);
    } else {
      link.held().keySet().removeIf(position -> !wanted.contains(position.partition()));
      countDeposed(session.node(), wanted);
      reply =
          session.fetch(
              wanted, run.nodes().isHealed() ? 500 : maxRecords, oneIn(8) ? 0 : 150, acks);
    }
    var trip =
        new RoundTrip(
            client.name(),
            session.node(),
            sentNanos,
            client.now(),
            client.machine().clock().wallTimeMillis());
    settle(link, acks, reply, trip);
    take(link, reply.acquired(), trip, before);
  }

  private void countDeposed(int node, List<Integer> wanted) {
    for (int partition : wanted) {
      int epoch = epoch(run.nodes().image(node), node, partition);
      if (epoch != QueueDelivery.UNKNOWN_EPOCH
          && epoch < run.newestEpoch(feature.jobs(), partition)) {
        feature.queue().count(QueueCount.FETCHES_AT_DEPOSED_LEADER, 1);
      }
    }
  }

  private List<Ack> decide(Link link, boolean renews) {
    List<Ack> acks = new ArrayList<>();
    byte type = anyType();
    for (Work work : link.held().values()) {
      Acquired record = work.delivery().record();
      type = oneIn(5) ? anyType() : type;
      if (record.value().isEmpty()) {
        acks.add(new Ack(record.position(), GAP));
      } else if (work.doneNanos() <= client.now() || run.nodes().isHealed()) {
        acks.add(new Ack(record.position(), type));
      } else if (renews) {
        acks.add(new Ack(record.position(), RENEW));
      }
    }
    return acks;
  }

  private byte anyType() {
    if (oneIn(3)) {
      return RELEASE;
    }
    return oneIn(6) ? REJECT : ACCEPT;
  }

  /** Notes what a response says about the records that were held before it. */
  private void settle(Link link, List<Ack> acks, Reply reply, RoundTrip trip) {
    if (!PASSING.containsAll(reply.fetchErrors().values())) {
      throw new AssertionError("fatal for a consumer: " + reply.fetchErrors());
    }
    if (reply.error() == Errors.NONE) {
      link.held().values().forEach(work -> work.delivery().sessionLived(trip));
    } else if (run.nodes().isHealed() || oneIn(3)) {
      leaders.clear();
    }
    for (Ack ack : acks) {
      Errors error = reply.ackError(ack.position().partition());
      QueueDelivery delivery = requireNonNull(link.held().get(ack.position())).delivery();
      delivery.acknowledged(ack.type(), error, trip);
      count(ack.type(), error);
      if (trip.sentNanos() - delivery.fetch().receivedNanos()
          > QueueSettings.LOCK_MS * ClusterRun.MILLISECOND_NANOS) {
        feature.queue().count(QueueCount.STALLED_PAST_LOCK, 1);
      }
      if (ack.type() != RENEW || error != Errors.NONE) {
        link.held().remove(ack.position());
      }
    }
    leaders.keySet().removeAll(reply.fetchErrors().keySet());
    link.held()
        .keySet()
        .removeIf(position ->
            !link.session().isOpen() || reply.fetchErrors().containsKey(position.partition()));
  }

  private void count(byte type, Errors error) {
    if (error == Errors.INVALID_REQUEST || error == Errors.UNKNOWN_SERVER_ERROR) {
      throw new AssertionError(error + " for a valid acknowledgement");
    } else if (error != Errors.NONE) {
      feature
          .queue()
          .count(
              QueueDelivery.isRefusal(error) ? QueueCount.REFUSED_ACKS : QueueCount.UNKNOWN_ACKS,
              1);
      return;
    }
    switch (type) {
      case ACCEPT -> feature.queue().count(QueueCount.ACCEPTED, 1);
      case RELEASE -> feature.queue().count(QueueCount.RELEASED, 1);
      case RENEW -> feature.queue().count(QueueCount.RENEWED, 1);
      default -> {}
    }
  }

  private void take(
      Link link, List<Acquired> records, RoundTrip trip, Optional<ClusterImage> before) {
    Optional<ClusterImage> after = run.nodes().image(trip.node());
    int stallOneIn = oneIn(5) ? 1 : 20;
    long stallNanos = run.below(2 * QueueSettings.LOCK_MS) * ClusterRun.MILLISECOND_NANOS;
    for (Acquired record : records) {
      int partition = record.position().partition();
      int epoch = epoch(before, trip.node(), partition);
      // A move to another disk opens the replica anew, which interrupts its leadership.
      boolean known =
          epoch == epoch(after, trip.node(), partition)
              && !run.nodes().hasInjected(trip.node(), Fault.DISK_MOVE);
      int first =
          known ? feature.firstEpochOfLeadership(partition, epoch) : QueueDelivery.UNKNOWN_EPOCH;
      var delivery = new QueueDelivery(record, trip, first);
      feature.queue().add(delivery);
      link.held()
          .put(
              record.position(),
              new Work(delivery, client.now() + (oneIn(stallOneIn) ? stallNanos : 0)));
    }
  }

  /** The epoch in which a node leads a partition, by its own image. */
  private int epoch(Optional<ClusterImage> image, int node, int partition) {
    return image
        .flatMap(each -> each.partition(feature.jobs(), partition))
        .filter(state -> state.leader() == node)
        .map(PartitionImage::leaderEpoch)
        .orElse(QueueDelivery.UNKNOWN_EPOCH);
  }
}
