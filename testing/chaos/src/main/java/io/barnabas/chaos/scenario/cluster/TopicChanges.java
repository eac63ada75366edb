package io.barnabas.chaos.scenario.cluster;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/** Clients that change topics, and the states that each topic may have by now. For one thread. */
public final class TopicChanges {
  private final ClusterProcess cluster;
  private final long seed;
  private final Map<TopicChanger, Thread> running = new LinkedHashMap<>();
  private final Map<String, List<Optional<TopicState>>> possible = new TreeMap<>();
  private int started;

  /** No client runs yet, and no topic is expected. */
  public TopicChanges(ClusterProcess cluster, long seed) {
    this.cluster = cluster;
    this.seed = seed;
  }

  /**
   * Starts one more client, which works as long as the clock allows.
   *
   * @param replicas of its topics; a broker that is about to stop gets none
   */
  public void start(ChangeClock clock, int replicas) {
    int id = started++;
    TopicChanger changer = new TopicChanger(id, cluster, clock, replicas, seed * 1_000 + id);
    running.put(changer, Thread.ofPlatform().daemon().start(changer));
  }

  /** From now on a topic that none of these clients changes must have this state. */
  public void expect(String topic, TopicState state) {
    possible.put(topic, List.of(Optional.of(state)));
  }

  /** Waits for the clients, whose clocks must end, and complains of responses that must not be. */
  public void join(Report report) throws InterruptedException {
    Map<Errors, Integer> responses = new EnumMap<>(Errors.class);
    int withoutResponse = 0;
    for (Map.Entry<TopicChanger, Thread> each : running.entrySet()) {
      each.getValue().join();
      TopicChanger changer = each.getKey();
      possible.putAll(changer.possible());
      changer.complaints().forEach(report::complain);
      changer.responses().forEach((error, count) -> responses.merge(error, count, Integer::sum));
      withoutResponse += changer.countWithoutResponse();
    }
    running.clear();
    report.tell(
        "- responses to changes of topics: %s; %,d without one", responses, withoutResponse);
  }

  /** Compares the topics at each node with what was acknowledged, and with the other nodes. */
  public void check(Report report) throws IOException, InterruptedException {
    TopicAudit.check(cluster, possible, report);
  }
}
