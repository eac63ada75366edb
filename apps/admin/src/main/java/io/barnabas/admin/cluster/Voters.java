package io.barnabas.admin.cluster;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.units.Amounts;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.QuorumInfo.ReplicaState;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.common.errors.TimeoutException;

/** Adds voters to the metadata quorum, and removes them. */
public final class Voters {
  /**
   * A placeholder endpoint, because AddRaftVoter requires one. The quorum ignores it, since it
   * already has its observers' addresses.
   */
  private static final RaftVoterEndpoint KNOWN_TO_THE_QUORUM =
      new RaftVoterEndpoint("CONTROLLER", "unknown.invalid", 1);

  private static final long SILENT_MS = 3_000;
  private static final int MAX_ATTEMPTS = 5;
  private static final long PAUSE_MS = 1_000;
  private static final long POLL_MS = 200;

  private Voters() {}

  /** The outcome of adding or removing a voter. Nothing has changed if there was nothing to do. */
  public record Change(int node, boolean isChanged) {}

  /**
   * Makes an observer of the quorum a voter.
   *
   * @throws AdminException if the node is not an observer
   */
  public static Change add(Admin admin, int id) {
    return new Change(id, retryOnTimeout(() -> tryToAdd(admin, id)));
  }

  private static boolean tryToAdd(Admin admin, int id) {
    QuorumInfo quorum = Blocking.await(admin.describeMetadataQuorum().quorumInfo());
    if (withId(quorum.voters(), id).isPresent()) {
      return false;
    }
    ReplicaState observer =
        withId(quorum.observers(), id)
            .orElseThrow(() ->
                new AdminException(
                    ("Node %s is not an observer of the quorum. Start it with the controller"
                            + " role, and with the voters in controller.quorum.voters.")
                        .formatted(id)));
    Blocking.await(
        admin.addRaftVoter(id, observer.replicaDirectoryId(), Set.of(KNOWN_TO_THE_QUORUM)).all());
    return true;
  }

  /**
   * Removes a voter from the quorum.
   *
   * @throws AdminException if the remaining voters would have no running majority
   */
  public static Change remove(Admin admin, int id) {
    return new Change(id, retryOnTimeout(() -> tryToRemove(admin, id)));
  }

  private static boolean tryToRemove(Admin admin, int id) {
    QuorumInfo quorum = Blocking.await(admin.describeMetadataQuorum().quorumInfo());
    Optional<ReplicaState> voter = withId(quorum.voters(), id);
    if (voter.isPresent()) {
      checkMajority(quorum, id);
      Blocking.await(admin.removeRaftVoter(id, voter.get().replicaDirectoryId()).all());
    }
    return voter.isPresent();
  }

  public static boolean isVoter(Admin admin, int id) {
    return withId(Blocking.await(admin.describeMetadataQuorum().quorumInfo()).voters(), id)
        .isPresent();
  }

  /**
   * Returns the number of voters other than {@code removed}, which the quorum may still list just
   * after its removal.
   */
  public static int countWithout(Admin admin, int removed) {
    QuorumInfo quorum = Blocking.await(admin.describeMetadataQuorum().quorumInfo());
    return (int) quorum.voters().stream().filter(each -> each.replicaId() != removed).count();
  }

  /** Says how many voters there are, and how many of them may fail. */
  public static String describeFaultTolerance(int voters) {
    int mayFail = (voters - 1) / 2;
    return "The quorum has %s, and %s may fail."
        .formatted(Amounts.count(voters, "voter"), mayFail == 0 ? "none" : mayFail);
  }

  /**
   * Returns whether a node is running as an observer of the quorum. Waits up to three seconds for a
   * new fetch from it, because a node that has just stopped also has a recent fetch time.
   */
  public static boolean isRunningObserver(Admin admin, int id) {
    QuorumInfo quorum = Blocking.await(admin.describeMetadataQuorum().quorumInfo());
    long beganMs = quorum.voters().stream().mapToLong(Voters::lastFetchMs).max().orElseThrow();
    for (long waitedMs = 0; waitedMs < SILENT_MS; waitedMs += POLL_MS) {
      Blocking.sleep(POLL_MS);
      quorum = Blocking.await(admin.describeMetadataQuorum().quorumInfo());
      if (withId(quorum.observers(), id)
          .filter(each -> lastFetchMs(each) > beganMs + POLL_MS)
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Throws if the voters that remain after a removal would have no running majority, since the
   * metadata could then no longer change.
   */
  private static void checkMajority(QuorumInfo quorum, int leaving) {
    Map<Integer, Long> heardMs = new HashMap<>();
    quorum.voters().forEach(each -> heardMs.put(each.replicaId(), lastFetchMs(each)));
    List<Integer> missed = silentVotersBlockingRemoval(leaving, quorum.leaderId(), heardMs);
    if (!missed.isEmpty()) {
      throw new AdminException(
          "Without node %s too few controllers would run. First start or remove %s."
              .formatted(leaving, Amounts.nodes(missed)));
    }
  }

  /**
   * Returns the silent voters if they would leave the quorum without a running majority after a
   * removal, and otherwise an empty list.
   *
   * @param heardMs the time of each voter's last fetch; -1 for never
   */
  static List<Integer> silentVotersBlockingRemoval(
      int leaving, int leader, Map<Integer, Long> heardMs) {
    long newestMs = Collections.max(heardMs.values());
    List<Integer> silent =
        heardMs.entrySet().stream()
            .filter(each -> each.getValue() < 0 || newestMs - each.getValue() > SILENT_MS)
            .map(Map.Entry::getKey)
            .filter(id -> id != leaving && id != leader)
            .sorted()
            .toList();
    return 2 * silent.size() >= heardMs.size() - 1 ? silent : List.of();
  }

  private static long lastFetchMs(ReplicaState member) {
    return member.lastFetchTimestamp().orElse(-1);
  }

  /**
   * Runs a change of the voters, retries it after a timeout, and returns whether anything changed.
   * The change may cost the active controller its leadership, which leaves the outcome unknown, so
   * each attempt must first check whether it is still needed.
   */
  private static boolean retryOnTimeout(BooleanSupplier change) {
    for (int tries = 1; ; tries++) {
      try {
        return change.getAsBoolean() || tries > 1;
      } catch (TimeoutException e) {
        if (tries == MAX_ATTEMPTS) {
          throw e;
        }
        Blocking.sleep(PAUSE_MS);
      }
    }
  }

  /**
   * Returns the quorum member with this ID. A node may be listed twice after its disk was replaced;
   * the entry with the latest fetch is then returned.
   */
  private static Optional<ReplicaState> withId(List<ReplicaState> members, int id) {
    return members.stream()
        .filter(each -> each.replicaId() == id)
        .max(Comparator.comparingLong(Voters::lastFetchMs));
  }
}
