package io.barnabas.clusters.simulation;

import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.world.simulated.DiskOperation;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.WorldEvent;
import io.barnabas.world.simulated.WorldEvent.DiskChanged;
import io.barnabas.world.simulated.WorldEvent.Sent;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Faults between a decision and its news. Each run aims at one kind of moment, which an event of
 * the simulated world begins. Then a node hears nothing of another one for a short time, and
 * perhaps one of them crashes. Faults at random times rarely meet such a moment, as it lasts for a
 * few milliseconds.
 */
public final class AimedFaults {
  private static final int NOBODY = 0;
  private static final int MOST_HITS = 3;

  /** Until a node crashes, and for how long news may be late after that. */
  private static final int LONGEST_MS = 250;

  private static final int MOST_PATIENCE_MS = 1_200;

  /** What faults follow. */
  public enum Moment {
    /** Nothing: they come at random times only. */
    NONE(0),
    /** A leader has proposed in-sync replicas, and has no response. */
    PROPOSAL(2),
    /** A node knows an entry of the cluster metadata, and other nodes do not know it yet. */
    COMMIT(4),
    /** Records are in a log, and not fsynced. */
    APPEND(6),
    /** Records are fsynced or in the journal, and other nodes have not heard of that. */
    FSYNC(6),
    /** A follower tells its leader what it has: the high watermark moves, and is not known. */
    FETCH(6),
    /** A log has the first records of a new leader epoch. */
    EPOCH(2);

    static final List<Moment> AIMED = List.of(PROPOSAL, COMMIT, APPEND, FSYNC, FETCH, EPOCH);

    private final int rarity;

    /** With a greater rarity for events that are more frequent. */
    Moment(int rarity) {
      this.rarity = rarity;
    }

    /** Its name in a {@link Plan}. */
    String choice() {
      return "aim at " + name().toLowerCase(Locale.ROOT);
    }

    private boolean beginsWith(WorldEvent event) {
      return switch (this) {
        case NONE, COMMIT -> false;
        case PROPOSAL -> isRequest(event, ApiKeys.ALTER_PARTITION);
        case APPEND -> isLog(event, DiskOperation.APPEND);
        case FSYNC -> isLog(event, DiskOperation.FSYNC) || isJournalWrite(event);
        case FETCH -> isRequest(event, ApiKeys.FETCH);
        case EPOCH ->
            event instanceof DiskChanged change
                && change.path().endsWith("leader-epoch-checkpoint");
      };
    }

    private static boolean isLog(WorldEvent event, DiskOperation operation) {
      return event instanceof DiskChanged change
          && change.operation() == operation
          && change.path().toString().endsWith(".log");
    }
  }

  private final ClusterRun run;
  private final SimulatedWorld world;
  private final Nodes nodes;
  private final Moment moment;

  /** The faults hit one in how many events. */
  private final int rarity;

  private int hits;
  private int journalHits;
  private boolean awaitsJoining;

  /** How long a hit takes to do its harm. */
  private int harmMs = LONGEST_MS;

  /** Aims from now on, until {@link Nodes#heal}. */
  public AimedFaults(ClusterRun run, Moment moment) {
    this.run = run;
    this.moment = moment;
    world = run.world();
    nodes = run.nodes();
    if (moment == Moment.NONE) {
      rarity = 1;
      return;
    }
    rarity = 1 << run.below(moment.rarity);
    if (moment == Moment.COMMIT) {
      nodes.onNews(node -> hitPerhaps(node, any(others(node)), late -> {}));
    } else {
      run.observe(this::see);
    }
  }

  /**
   * Ends all other faults, and aims at the recovery: leaders, in-sync replicas and epochs change
   * then. Returns once the first hit has done its harm.
   */
  public void hitRecovery(List<String> clients) {
    if (moment == Moment.NONE) {
      return;
    }
    nodes.repair(clients);
    hits = 0;
    if (moment == Moment.PROPOSAL && run.below(2) == 0) {
      // After this restart the node's replicas have to join, whatever the other faults did.
      nodes.crash(any(nodes.ids()), CrashMode.KEEP_ALL, 0);
      awaitsJoining = true;
    }
    for (int waited = 0; hits == 0 && waited < MOST_PATIENCE_MS; waited += 20) {
      run.sleep(20);
    }
    if (hits > 0) {
      run.sleep(harmMs);
    }
  }

  /** Whether a request to a node is on its way, which the program writes as one buffer. */
  public static boolean isRequest(WorldEvent event, ApiKeys api) {
    return event instanceof Sent sent
        && sent.to().getPort() == Nodes.PORT
        && sent.bytes().remaining() > Integer.BYTES + Short.BYTES
        && sent.bytes().getInt(0) == sent.bytes().remaining() - Integer.BYTES
        && sent.bytes().getShort(Integer.BYTES) == api.id;
  }

  /** Whether records have become durable in a node's journal. */
  static boolean isJournalWrite(WorldEvent event) {
    return event instanceof DiskChanged change
        && change.operation() == DiskOperation.WRITE_THROUGH
        && change.path().toString().contains("/journal.");
  }

  /** How many faults have followed a write to a journal. */
  int journalHits() {
    return journalHits;
  }

  private void see(WorldEvent event) {
    int node = moment.beginsWith(event) ? node(event.machine()) : NOBODY;
    if (node == NOBODY || (event instanceof DiskChanged change && !isWorthIt(node, change))) {
      return;
    }
    if (!(event instanceof Sent sent)) {
      int before = hits;
      hitPerhaps(node, any(nodes.ids()), late -> {});
      if (hits > before && isJournalWrite(event)) {
        journalHits++;
      }
    } else if (node(sent.to().getHostString()) != node && !hitJoining(node, sent)) {
      hitPerhaps(
          node,
          node,
          late -> {
            nodes.injected(Fault.NETWORK, node);
            sent.reply().accept(late * ClusterRun.MILLISECOND_NANOS);
          });
    }
  }

  /** Hits the first proposal of the recovery that adds a replica, if this run aims at those. */
  private boolean hitJoining(int node, Sent sent) {
    if (!awaitsJoining || nodes.isHealed()) {
      return false;
    }
    Optional<JoiningReplica> joining =
        nodes.image(node).flatMap(image -> JoiningReplica.in(sent, image));
    if (joining.isPresent()) {
      awaitsJoining = false;
      // Further hits would mostly spoil this one.
      hits = MOST_HITS;
      harmMs = joining.get().hit(run, sent);
    }
    return true;
  }

  /** If a topic has only one replica, a crash loses most there. */
  private boolean isWorthIt(int node, DiskChanged change) {
    return run.topics().stream()
        .filter(run::isAlone)
        .allMatch(topic ->
            isJournalWrite(change)
                ? hasReplica(node, topic)
                : change.path().toString().contains("/" + topic + "-"));
  }

  /** A journal takes the records of all replicas in its directory. */
  private boolean hasReplica(int node, String topic) {
    return nodes.newest().topicByName(topic).stream()
        .flatMap(image -> image.partitions().values().stream())
        .anyMatch(partition -> partition.replicas().contains(node));
  }

  /** The number of a node's machine; {@link #NOBODY} for any other. */
  private int node(String machine) {
    return nodes.ids().stream()
        .filter(id -> Nodes.machine(id).equals(machine))
        .findFirst()
        .orElse(NOBODY);
  }

  private int any(List<Integer> some) {
    return some.get(run.below(some.size()));
  }

  private List<Integer> others(int node) {
    List<Integer> others = new ArrayList<>(nodes.ids());
    others.remove(Integer.valueOf(node));
    return others;
  }

  /**
   * Hits as soon as other threads get a turn.
   *
   * @param node the node that did something
   * @param uninformed the node that perhaps hears nothing of the cluster metadata
   * @param hideReply hides the reply to what the node did for so many milliseconds
   */
  private void hitPerhaps(int node, int uninformed, IntConsumer hideReply) {
    if (hits == MOST_HITS || nodes.isHealed() || run.below(rarity) > 0) {
      return;
    }
    hits++;
    int crashMs = run.below(run.below(3) == 0 ? 10 : LONGEST_MS);
    int lateMs = crashMs + run.below(LONGEST_MS);
    hideReply.accept(lateMs);
    nodes.later(
        0,
        () -> {
          if (!nodes.isHealed()) {
            int other = any(others(node));
            if (run.below(4) > 0) {
              hideMetadata(uninformed, lateMs);
            }
            if (run.below(4) > 0) {
              separate(node, other, lateMs);
            }
            crash(node, other, crashMs);
          }
        });
  }

  /** No entry of the cluster metadata takes effect on a node for a while. */
  private void hideMetadata(int node, int forMs) {
    nodes.injected(Fault.LATE_METADATA, node);
    nodes.quorum().hang(node);
    nodes.later(forMs, () -> nodes.quorum().heal(node));
  }

  private void separate(int node, int other, int forMs) {
    String a = Nodes.machine(node);
    String b = Nodes.machine(other);
    int way = run.below(6);
    if (way > 1) {
      nodes.injected(Fault.NETWORK, node, other);
    }
    switch (way) {
      case 0 -> pause(node, forMs);
      case 1 -> pause(other, forMs);
      case 2 -> world.cut(a, b);
      case 3 -> world.silenceOneWay(a, b);
      case 4 -> world.silenceOneWay(b, a);
      default -> world.silence(a, b);
    }
    nodes.later(forMs, () -> world.heal(a, b));
  }

  private void pause(int node, int forMs) {
    var machine = nodes.on(node);
    nodes.injected(Fault.PAUSE, node);
    machine.pause();
    nodes.later(forMs, machine::resume);
  }

  private void crash(int node, int other, int afterMs) {
    List<Integer> crashing =
        switch (run.below(8)) {
          case 0 -> List.of();
          case 1 -> List.of(other);
          case 2, 3 -> nodes.ids();
          default -> List.of(node);
        };
    CrashMode mode = Faults.anyMode(run);
    nodes.later(
        afterMs,
        () -> {
          if (!nodes.isHealed()) {
            crashing.forEach(each -> nodes.crash(each, mode));
          }
        });
  }
}
