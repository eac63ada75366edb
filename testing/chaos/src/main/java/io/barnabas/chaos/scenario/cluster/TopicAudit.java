package io.barnabas.chaos.scenario.cluster;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.cluster.ClusterView.Partition;
import io.barnabas.harness.ClusterProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Compares what every node tells of the topics with what was acknowledged, and with each other. */
final class TopicAudit {
  private static final long WHOLE_LIMIT_NANOS = 120_000_000_000L;

  private final Map<String, List<Optional<TopicState>>> possible;
  private final Report report;

  private TopicAudit(Map<String, List<Optional<TopicState>>> possible, Report report) {
    this.possible = possible;
    this.report = report;
  }

  /** Waits until all replicas are in the ISR, then compares. An empty state is an absent topic. */
  static void check(
      ClusterProcess cluster, Map<String, List<Optional<TopicState>>> possible, Report report)
      throws IOException, InterruptedException {
    TopicAudit audit = new TopicAudit(possible, report);
    Map<Integer, ClusterView> views = audit.awaitWhole(cluster);
    views.forEach(audit::compare);
    ClusterView first = views.values().iterator().next();
    views.forEach((node, view) -> {
      if (!view.equals(first)) {
        report.complain("node " + node + " tells of other topics than the first node");
        audit.tellDifference(node, view, first);
      }
    });
    report.tell(
        "- compared %,d topics with %,d partitions at %s nodes",
        first.topics().size(),
        first.topics().values().stream().mapToInt(topic -> topic.partitions().size()).sum(),
        views.size());
  }

  private Map<Integer, ClusterView> awaitWhole(ClusterProcess cluster)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + WHOLE_LIMIT_NANOS;
    while (true) {
      Map<Integer, ClusterView> views = new TreeMap<>();
      for (int node : cluster.ids()) {
        views.put(node, ClusterView.at(cluster.node(node).address()));
      }
      if (Set.copyOf(views.values()).size() == 1
          && views.values().stream().allMatch(ClusterView::isWhole)) {
        return views;
      }
      if (System.nanoTime() - deadline > 0) {
        report.complain(
            "the nodes do not agree, or partitions are without leader or not in sync, after "
                + WHOLE_LIMIT_NANOS / 1_000_000_000
                + " s");
        return views;
      }
      Thread.sleep(200);
    }
  }

  private void compare(int node, ClusterView view) {
    Set<String> names = new TreeSet<>(view.topics().keySet());
    names.addAll(possible.keySet());
    for (String name : names) {
      Optional<ClusterView.Topic> told = Optional.ofNullable(view.topics().get(name));
      Optional<TopicState> state =
          told.map(topic -> new TopicState(topic.partitions().size(), topic.retentionMs()));
      List<Optional<TopicState>> may = possible.getOrDefault(name, List.of(Optional.empty()));
      if (!may.contains(state)) {
        report.complain("node " + node + ": " + name + " is " + state + " and may be " + may);
      }
      told.ifPresent(topic -> checkParts(node, name, topic));
    }
  }

  private void checkParts(int node, String name, ClusterView.Topic topic) {
    List<Integer> indexes = topic.partitions().stream().map(Partition::index).toList();
    if (!indexes.equals(IntStream.range(0, indexes.size()).boxed().toList())) {
      report.complain("node " + node + ": " + name + " has the partitions " + indexes);
    }
    for (Partition partition : topic.partitions()) {
      if (partition.leader() < 0 || !partition.inSync().contains(partition.leader())) {
        report.complain(
            "node " + node + ": " + name + " has a partition without leader: " + partition);
      }
    }
  }

  private void tellDifference(int node, ClusterView view, ClusterView first) {
    Set<String> names = new TreeSet<>(view.topics().keySet());
    names.addAll(first.topics().keySet());
    for (String name : names) {
      Optional<ClusterView.Topic> here = Optional.ofNullable(view.topics().get(name));
      Optional<ClusterView.Topic> there = Optional.ofNullable(first.topics().get(name));
      if (!here.equals(there)) {
        report.complain(
            "node " + node + ": " + name + " is " + here + ", at the first node " + there);
      }
    }
  }
}
