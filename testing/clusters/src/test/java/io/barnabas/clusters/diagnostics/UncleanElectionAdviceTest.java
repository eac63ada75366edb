package io.barnabas.clusters.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.balance.LeaderElections;
import io.barnabas.admin.cluster.ClusterHealth;
import io.barnabas.admin.cluster.NodeProbe;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Step;
import io.barnabas.admin.explain.TopicCause;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.explain.cluster.ClusterExplainer;
import io.barnabas.admin.explain.topic.TopicExplainer;
import io.barnabas.api.simulated.DirectoryCopy;
import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.ClusterRun;
import io.barnabas.clusters.simulation.Nodes;
import io.barnabas.clusters.simulation.Operator;
import io.barnabas.clusters.simulation.ReplicaFiles;
import io.barnabas.clusters.simulation.causes.InjectedFaults;
import io.barnabas.clusters.simulation.causes.InjectedFaults.Fault;
import io.barnabas.clusters.simulation.tools.SimpleProducer;
import io.barnabas.clusters.simulation.tools.Tools;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.Features;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.PartitionImage;
import io.barnabas.reports.replicas.ElectionPreviewReport.Partition;
import io.barnabas.reports.replicas.ElectionPreviewReport.Replica;
import io.barnabas.reports.replicas.ElectionPreviewReport.State;
import io.barnabas.world.DiskFile;
import io.barnabas.world.simulated.filesystem.CrashMode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/**
 * For each wait that an unclean election ends, the status and the explanations name the command,
 * and the election does what its preview says. The partitions are on brokers that are no voters.
 */
class UncleanElectionAdviceTest {
  private static final TopicPartition FIRST = new TopicPartition("t", 0);
  private static final TopicPartition SECOND = new TopicPartition("t", 1);
  private static final List<TopicPartition> BOTH = List.of(FIRST, SECOND);
  private static final OptionalLong UNKNOWN = OptionalLong.empty();

  private static final class Run extends ClusterRun {
    private final Consumer<Run> script;
    private final Tools tools = new Tools(this);
    private int producers;

    Run(Map<String, String> settings, Consumer<Run> script) {
      // With this seed the nodes have no journal, which would repair the damaged files.
      super(16, 3, settings);
      this.script = script;
    }

    @Override
    protected List<String> topics() {
      return List.of("t");
    }

    @Override
    protected void runAll() {
      startNodes();
      for (int id : List.of(nodes().addBroker(), nodes().addBroker())) {
        start(id);
      }
      expectLosses("t");
      nodes().injected(Fault.DAMAGE, 4);
      script.accept(this);
    }

    void createTopic(List<Integer> replicas, int minIsr) {
      Operator operator = new Operator(this, new Client(this, "operator"));
      var settings = Map.of("min.insync.replicas", Integer.toString(minIsr));
      await("the topic exists", () -> operator.create("t", 2, replicas.size(), settings));
      for (TopicPartition each : BOTH) {
        await("it is placed", () -> operator.reassign(each, replicas));
        await("it has moved", () -> assigned(each).equals(replicas));
      }
    }

    /** Returns the log end offset of the first partition. */
    long write(int batches) {
      SimpleProducer producer = new SimpleProducer(this, "producer" + producers++, false);
      for (int i = 0; i < batches; i++) {
        BOTH.forEach(each -> await("a record is acknowledged", () -> producer.write(each)));
      }
      // The high watermarks are checkpointed meanwhile.
      sleep(6_000);
      return logEnd(FIRST).orElseThrow();
    }

    void kill(int node) {
      nodes().kill(node, CrashMode.KEEP_ALL);
      await("it is fenced", () -> nodes().newest().broker(node).orElseThrow().fenced());
    }

    void start(int node) {
      nodes().start(node);
      await(
          "it takes part",
          () ->
              nodes().running().contains(node)
                  && nodes().newest().broker(node).filter(it -> it.isActive()).isPresent());
      sleep(1_000);
    }

    /** Appends a copy of a segment's first batch, with the next offset and a wrong checksum. */
    void tearAtNextStart(int node) {
      List<Long> ends = BOTH.stream().map(it -> logEnd(it).orElseThrow()).toList();
      nodes()
          .changeFilesAtNextStart(
              node,
              (_, machine) -> {
                for (TopicPartition each : BOTH) {
                  Path segment = ReplicaFiles.of(nodes(), node, each).segments().getLast();
                  ByteBuffer batch = ByteBuffer.wrap(machine.disk().content(segment));
                  batch.limit(12 + batch.getInt(8)).putLong(0, ends.get(each.partition()));
                  batch.put(batch.limit() - 2, (byte) (batch.get(batch.limit() - 2) ^ 1));
                  try (DiskFile file = machine.disk().openForAppend(segment)) {
                    file.append(batch);
                  }
                }
              });
    }

    ClusterHealth status() {
      return tools.insist(
          "status",
          _ -> {
            try (NodeProbe probe = tools.probe(1)) {
              return ClusterHealth.read(probe);
            }
          });
    }

    Explanation explainTopic() {
      return tools.insist("explain", it -> TopicExplainer.topic(tools.admin(), it, "t"));
    }

    /** Checks the advice, follows it for the first partition, and returns the preview. */
    Partition followAdvice() {
      ClusterHealth status = status();
      assertThat(status.isHealthy()).isFalse();
      assertThat(status.withoutLeader()).contains(2L);
      String command = "barnabas cluster elect-unclean t:";
      assertThat(String.join(" ", status.toDo())).contains(command + 0, command + 1);
      assertThat(commands(explainTopic())).contains(command + 0, command + 1);
      assertThat(
              commands(
                  tools.insist(
                      "explain", it -> ClusterExplainer.cluster(status, tools.admin(), it))))
          .contains(command + 0, command + 1);
      assertThat(
              commands(
                  tools.insist(
                      "explain", it -> TopicExplainer.partition(tools.admin(), it, "t", 1))))
          .contains(command + 1)
          .doesNotContain(command + 0);

      PartitionImage before = partition(FIRST).orElseThrow();
      Partition preview = preview();
      assertThat(partition(FIRST)).contains(before);
      nodes().injected(Fault.UNCLEAN_ELECTION, InjectedFaults.OPERATOR);
      List<LeaderElections.Unclean> results = new ArrayList<>();
      tools.insist(
          "elect",
          reports -> {
            LeaderElections.electUnclean(tools.admin(), reports, Set.of(FIRST), results::add);
            return results;
          });
      assertThat(results)
          .containsExactly(new LeaderElections.Unclean(FIRST, true, preview.chosen()));
      await("it is served", () -> logEnd(FIRST).isPresent());
      // Any broker may respond to the next queries, so all must have applied the election.
      sleep(1_000);
      assertThat(preview().isWaiting()).isFalse();
      assertThat(status().withoutLeader()).contains(1L);
      return preview;
    }

    Partition preview() {
      return tools
          .insist("preview", reports -> LeaderElections.previewUnclean(reports, Set.of(FIRST)))
          .getFirst();
    }
  }

  private static List<String> commands(Explanation explanation) {
    assertThat(explanation.verdict()).isEqualTo(Verdict.NOT_WELL);
    return steps(explanation).stream().flatMap(step -> step.command().stream()).toList();
  }

  private static List<Step> steps(Explanation explanation) {
    return explanation.findings().stream().flatMap(it -> it.steps().stream()).toList();
  }

  private static Replica withLog(
      int node, State state, boolean isEligible, long last, long unreadable, long lost) {
    return new Replica(
        node,
        state,
        isEligible,
        OptionalLong.of(last),
        OptionalLong.of(unreadable),
        OptionalLong.of(lost));
  }

  private static Replica withoutLog(int node, State state, boolean isEligible) {
    return new Replica(node, state, isEligible, UNKNOWN, UNKNOWN, UNKNOWN);
  }

  private static void run(Map<String, String> settings, Consumer<Run> script) {
    new Run(settings, script).carryOut();
  }

  @Test
  void aSingleReplicaOnAReplacedDiskBeginsEmpty() {
    run(
        Map.of(),
        run -> {
          run.createTopic(List.of(4), 1);
          run.write(2);
          run.kill(4);
          assertThat(run.preview().chosen()).isEmpty();
          assertThat(String.join(" ", run.status().toDo())).doesNotContain("elect-unclean");
          run.nodes().injected(Fault.NEW_DISK, 4);
          run.nodes()
              .changeFilesAtNextStart(
                  4, (_, it) -> DirectoryCopy.clear(it.disk(), Path.of(Nodes.DATA)));
          run.start(4);

          assertThat(run.followAdvice().replicas())
              .containsExactly(withoutLog(4, State.DIRECTORY_GONE, true));
          assertThat(run.logEnd(FIRST)).hasValue(0);
        });
  }

  @Test
  void aReplicaThatIsBehindLeadsWhileTheLastInSyncOneIsAway() {
    run(
        Map.of(),
        run -> {
          run.createTopic(List.of(4, 5), 1);
          long end = run.write(2);
          run.kill(5);
          run.write(1);
          run.kill(4);
          run.start(5);

          assertThat(run.followAdvice().replicas())
              .containsExactly(
                  withoutLog(4, State.NOT_RUNNING, true),
                  withLog(5, State.INTACT, false, end - 1, 0, 0));
        });
  }

  /** The log end offsets behind the first batch, the corrupt second one, and the last. */
  private record Ends(long first, long second, long last) {
    Replica corruptReplica() {
      return withLog(4, State.CORRUPT, true, last - 1, second - first, second - first);
    }
  }

  /** Node 5 stops after one batch. Node 4 returns with a bit flipped in its second batch. */
  private static Ends corruptLastReplica(Run run) {
    run.createTopic(List.of(4, 5), 1);
    long first = run.write(1);
    run.kill(5);
    Ends ends = new Ends(first, run.write(1), run.write(3));
    run.kill(4);
    run.nodes()
        .changeFilesAtNextStart(
            4,
            (_, machine) -> {
              for (TopicPartition each : BOTH) {
                Path segment = ReplicaFiles.of(run.nodes(), 4, each).segments().getLast();
                int batchBytes = 12 + ByteBuffer.wrap(machine.disk().content(segment)).getInt(8);
                machine.disk().corrupt(segment, batchBytes + 40, 1);
              }
            });
    run.start(4);
    return ends;
  }

  @Test
  void aCorruptLastReplicaWaitsForAStoppedOne() {
    run(
        Map.of(),
        run -> {
          Ends ends = corruptLastReplica(run);
          assertThat(steps(run.explainTopic()))
              .anyMatch(it -> it.text().startsWith("Start node 5"));

          assertThat(run.followAdvice().replicas())
              .containsExactly(ends.corruptReplica(), withoutLog(5, State.NOT_RUNNING, false));
          assertThat(run.logEnd(FIRST)).hasValue(ends.last());
        });
  }

  @Test
  void aCorruptReplicaThatLosesLessIsPreferredToAnIntactOne() {
    run(
        Map.of("log.recovery.skip.lost.records", "false"),
        run -> {
          Ends ends = corruptLastReplica(run);
          run.start(5);

          Partition preview = run.followAdvice();
          assertThat(preview.chosen()).isEqualTo(OptionalInt.of(4));
          assertThat(preview.replicas())
              .containsExactly(
                  ends.corruptReplica(),
                  withLog(5, State.INTACT, false, ends.first() - 1, 0, ends.last() - ends.first()));
        });
  }

  private static void tearWhileTheOtherIsAway(Run run, boolean isLed) {
    run.createTopic(List.of(4, 5), 2);
    long end = run.write(2);
    run.tearAtNextStart(4);
    run.kill(5);
    run.kill(4);
    run.start(4);
    run.sleep(10_000);
    assertThat(run.leader("t", 0).isPresent()).isEqualTo(isLed);

    assertThat(run.followAdvice().replicas())
        .containsExactly(
            withLog(4, State.AMBIGUOUS_TAIL, true, end - 1, 0, 0),
            withoutLog(5, State.NOT_RUNNING, true));
  }

  @Test
  void anEligibleReplicaWithAnAmbiguousTailWaitsForAnAbsentNode() {
    run(Map.of(), run -> tearWhileTheOtherIsAway(run, false));
  }

  @Test
  void aLeaderWithAnAmbiguousTailWaitsForAnAbsentNode() {
    run(
        Map.of(),
        run -> {
          // Below level 4 the controller elects a crashed replica without a comparison.
          var level = new MetadataRecord.FeatureLevelSet(Features.RELEASE, (short) 3);
          run.nodes().running().stream()
              .map(id -> run.nodes().parts(id).controller())
              .filter(it -> it.isActive())
              .findFirst()
              .orElseThrow()
              .submit((_, _) -> new Decision<>(List.of(level), true))
              .join();
          tearWhileTheOtherIsAway(run, true);
        });
  }

  @Test
  void aCrashedReplicaWaitsForItsComparison() {
    run(
        Map.of("replica.comparison.wait.ms", "600000"),
        run -> {
          run.createTopic(List.of(4, 5), 2);
          run.write(2);
          run.kill(5);
          run.kill(4);
          run.start(4);
          assertThat(run.explainTopic().findings())
              .anyMatch(it -> it.is(TopicCause.COMPARING_REPLICAS));

          assertThat(run.followAdvice().chosen()).isEqualTo(OptionalInt.of(4));
        });
  }
}
