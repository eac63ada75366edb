package io.barnabas.clusters.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.changes.LossAcceptance;
import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.cluster.ClusterHealth;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.cluster.RecordLosses;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.explain.cluster.ClusterExplainer;
import io.barnabas.admin.explain.topic.TopicExplainer;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.log.directory.DamagedFolders.Damaged;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** After an unclean election, the old leader truncates records that it has acknowledged. */
class RecordLossTest {
  private static final TopicPartition FIRST = new TopicPartition("t", 0);
  private static final TopicPartition SECOND = new TopicPartition("t", 1);

  private static final class Run extends ClusterRun {
    private final Consumer<Run> script;
    private final Tools tools = new Tools(this);
    private final Operator operator = new Operator(this, new Client(this, "operator"));
    private int producers;
    private final Map<TopicPartition, Long> firstLostOffsets = new HashMap<>();

    Run(Consumer<Run> script) {
      super(0, 3, Map.of());
      this.script = script;
    }

    @Override
    protected List<String> topics() {
      return List.of(FIRST.topic());
    }

    @Override
    protected void runAll() {
      startNodes();
      createTopic();
      script.accept(this);
    }

    void createTopic() {
      Map<String, String> settings =
          Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true");
      await("the topic exists", () -> operator.create(FIRST.topic(), 2, 2, settings));
      for (TopicPartition each : List.of(FIRST, SECOND)) {
        await("it is placed", () -> operator.reassign(each, List.of(1, 2)));
        await("it has moved", () -> assigned(each).equals(List.of(1, 2)));
      }
      awaitInSync();
    }

    void awaitInSync() {
      for (TopicPartition each : List.of(FIRST, SECOND)) {
        await("it is in sync", () -> partition(each).orElseThrow().isr().size() == 2);
      }
    }

    void write(List<TopicPartition> partitions) {
      SimpleProducer producer = new SimpleProducer(this, "producer" + producers++, false);
      partitions.forEach(each -> await("a record is acknowledged", () -> producer.write(each)));
    }

    /** Each partition keeps one more record, and node 1 sets the later ones aside. */
    void lose(List<TopicPartition> partitions) {
      write(partitions);
      partitions.forEach(each -> firstLostOffsets.put(each, logEnd(each).orElseThrow()));
      nodes().kill(2, CrashMode.KEEP_ALL);
      write(partitions);
      for (TopicPartition each : partitions) {
        await(
            "the high watermark is checkpointed",
            () ->
                ReplicaFiles.of(nodes(), 1, each).checkpointed(ReplicaFiles.HIGH_WATERMARKS)
                    == logEnd(each).orElseThrow());
      }
      nodes().kill(1, CrashMode.KEEP_ALL);
      nodes().start(2);
      write(partitions);
      nodes().start(1);
      awaitInSync();
    }

    ClusterHealth status() {
      return tools.insist(
          "status",
          _ -> {
            try (NodeProbe probe = tools.probe(3)) {
              return ClusterHealth.read(probe);
            }
          });
    }

    List<TopicPartition> reported() {
      return status().unacceptedLosses().stream().map(RecordLosses.OnNode::id).toList();
    }

    LossAcceptance.Outcome accept(TopicPartition... partitions) {
      return tools.insist(
          "accept", reports -> LossAcceptance.preview(reports, List.of(partitions)).accept());
    }

    void restartFirstNode() {
      nodes().kill(1, CrashMode.LOSE_UNFLUSHED);
      await("node 1 is fenced", () -> partition(FIRST).orElseThrow().isr().size() == 1);
      nodes().start(1);
      awaitInSync();
    }

    List<Damaged> folders() {
      return nodes().parts(1).directories().all().iterator().next().setAsideFolders();
    }
  }

  private static List<Finding> losses(Explanation explanation) {
    assertThat(explanation.verdict()).isEqualTo(Verdict.NOT_WELL);
    return explanation.findings().stream().filter(it -> it.is(TopicCause.RECORDS_LOST)).toList();
  }

  private static void assertNames(Run run, Finding finding, TopicPartition id) {
    assertThat(finding.what()).contains(id.toString());
    assertThat(finding.why().orElseThrow())
        .contains("node 1", "offsets %s to ".formatted(run.firstLostOffsets.get(id)));
    assertThat(finding.steps())
        .map(step -> step.command().orElseThrow())
        .satisfiesExactly(
            export -> assertThat(export).startsWith("barnabas log export /data/" + id + "."),
            accept ->
                assertThat(accept).isEqualTo("barnabas cluster accept-loss t:" + id.partition()));
  }

  @Test
  void everyVerdictNamesTheLossUntilItIsAccepted() {
    new Run(
            run -> {
              run.lose(List.of(FIRST, SECOND));
              run.restartFirstNode();
              ClusterHealth status = run.status();
              assertThat(status.isHealthy()).isFalse();
              assertThat(String.join(" ", status.toDo()))
                  .contains("log export", "accept-loss t:0", "accept-loss t:1");
              Tools tools = run.tools;
              List<Explanation> ofBoth =
                  tools.insist(
                      "explain",
                      reports -> {
                        try (NodeProbe probe = tools.probe(3)) {
                          return List.of(
                              ClusterExplainer.cluster(status, tools.admin(), reports),
                              ClusterExplainer.node(probe, reports, 1),
                              TopicExplainer.topic(tools.admin(), reports, "t"));
                        }
                      });
              for (Explanation each : ofBoth) {
                assertThat(losses(each))
                    .satisfiesExactly(
                        it -> assertNames(run, it, FIRST), it -> assertNames(run, it, SECOND));
              }
              Explanation ofSecond =
                  tools.insist(
                      "explain", it -> TopicExplainer.partition(tools.admin(), it, "t", 1));
              assertThat(losses(ofSecond)).satisfiesExactly(it -> assertNames(run, it, SECOND));

              assertThat(run.accept(FIRST).accepted()).hasSize(1);
              assertThat(run.reported()).containsExactly(SECOND);
              assertThat(run.accept(FIRST, SECOND).accepted()).hasSize(1);
              assertThat(run.accept(FIRST, SECOND))
                  .isEqualTo(new LossAcceptance.Outcome(List.of(), 0, List.of()));
              run.restartFirstNode();
              run.await("the status is healthy", () -> run.status().isHealthy());
              assertThat(run.folders()).map(Damaged::hasRecords).containsExactly(true, true);
            })
        .carryOut();
  }

  @Test
  void aNodeThatIsNotReachedIsNamedAndKeepsItsLoss() {
    new Run(
            run -> {
              run.lose(List.of(FIRST));
              run.world().silence(Tools.MACHINE, Nodes.machine(1));
              assertThat(run.accept(FIRST).missing()).map(MissingNode::node).containsExactly(1);
              run.world().heal(Tools.MACHINE, Nodes.machine(1));
              assertThat(run.reported()).containsExactly(FIRST);
            })
        .carryOut();
  }

  @Test
  void aLossAfterThePreviewIsNotAccepted() {
    new Run(
            run -> {
              run.lose(List.of(FIRST));
              RecordLosses.OnNode earlier = run.status().unacceptedLosses().getFirst();
              LossAcceptance.Outcome outcome =
                  run.tools.insist(
                      "accept",
                      reports -> {
                        LossAcceptance previewed = LossAcceptance.preview(reports, List.of(FIRST));
                        run.lose(List.of(FIRST));
                        return previewed.accept();
                      });
              assertThat(outcome.accepted()).containsExactly(earlier);
              assertThat(run.status().unacceptedLosses()).singleElement().isNotEqualTo(earlier);
            })
        .carryOut();
  }

  @Test
  void deletingTheTopicAcceptsTheLossOfANodeThatIsDown() {
    new Run(
            run -> {
              run.lose(List.of(FIRST));
              run.nodes().kill(1, CrashMode.KEEP_ALL);
              run.operator.awaitDeletion(run.nodes().newest().topicByName("t").orElseThrow());
              run.nodes().start(1);
              run.createTopic();
              assertThat(run.folders()).map(Damaged::isUnacceptedLoss).containsExactly(true);
              run.await("the status is healthy", () -> run.status().isHealthy());
            })
        .carryOut();
  }
}
