package io.barnabas.chaos.scenario.metadata;

import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.Until;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * A group with one member at a time, and what it must have committed. Neighbours in number differ
 * in their protocol, and in whether they say topics' names or ids. One thread at a time.
 */
final class SmallGroup {
  private static final long LIMIT_MS = 60_000;

  private final ClusterProcess cluster;
  private final int number;
  private final GroupRequests requests;
  private final List<String> complaints = new ArrayList<>();

  /** One of these; there are two after a commit without a response. */
  private List<Offsets> possible = List.of(Offsets.NOTHING);

  /** The member that has not left. */
  private GroupRequests.Member staying = GroupRequests.Member.NONE;

  /**
   * What a group has committed.
   *
   * @param first for the first partition
   * @param others for each other partition
   */
  record Offsets(long first, long others) {
    static final long NONE = -1;
    static final Offsets NOTHING = new Offsets(NONE, NONE);

    long of(int partition) {
      return partition == 0 ? first : others;
    }

    private boolean is(List<Long> seen) {
      return seen.getFirst() == first && seen.stream().skip(1).allMatch(offset -> offset == others);
    }
  }

  SmallGroup(ClusterProcess cluster, int number, String topic, int partitions) {
    this.cluster = cluster;
    this.number = number;
    boolean isClassic = number % 2 == 0;
    boolean saysIds = number / 2 % 2 == 0;
    requests =
        new GroupRequests(
            "group-" + number,
            isClassic,
            saysIds ? 10 : isClassic ? 8 : 9,
            new GroupRequests.Topic(topic, partitions));
  }

  /** Whether it goes on with the topic that is created again. */
  boolean readsTheNewTopic() {
    return number / 4 % 2 == 0;
  }

  /** Its topic is another one now, for which nothing was committed. */
  void beginAnew() {
    possible = List.of(Offsets.NOTHING);
  }

  /** A member joins, sees where it starts, commits, and leaves. */
  void read(Uuid topic, Offsets committed) {
    untilDone(client -> {
      GroupRequests.Member member = requests.join(client);
      check("starts at", requests.committed(client, member, topic));
      possible = List.of(possible.getFirst(), committed);
      requests.commit(client, member, topic, committed);
      possible = List.of(committed);
      requests.leave(client, member);
    });
  }

  /** A member of the consumer protocol joins, gets all partitions, commits, and stays. */
  void readAndStay(Uuid topic, Offsets committed) {
    untilDone(client -> {
      staying = requests.joinAndHold(client, topic);
      requests.commit(client, staying, topic, committed);
    });
  }

  /** The member that stayed commits its position in the deleted topic, and names the new topic. */
  void commitLate(Uuid topic, Offsets old) {
    untilDone(client -> requests.commit(client, staying, topic, old));
  }

  /** An administrator looks at what it has committed. */
  void look(Uuid topic) {
    untilDone(client -> check("has", requests.committed(client, GroupRequests.Member.NONE, topic)));
  }

  private void check(String verb, List<Long> seen) {
    List<Offsets> same = possible.stream().filter(offsets -> offsets.is(seen)).toList();
    if (same.isEmpty()) {
      complaints.add(
          requests + " " + verb + " " + new TreeSet<>(seen) + " in place of " + possible);
    } else {
      possible = same;
    }
  }

  /** What was found wrong since the last call. */
  List<String> takeComplaints() {
    List<String> taken = List.copyOf(complaints);
    complaints.clear();
    return taken;
  }

  /** A step that asks the coordinator. */
  private interface Step {
    void take(RawClient coordinator) throws IOException;
  }

  /** Does it from its beginning until every request has succeeded. */
  private void untilDone(Step step) {
    try {
      Until.holds(
          requests + " is answered",
          LIMIT_MS,
          () -> {
            try (RawClient coordinator = requests.coordinator(cluster)) {
              step.take(coordinator);
              return true;
            }
          });
    } catch (IOException e) {
      complaints.add(e.getMessage() + ": " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
