package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClusterProcess;
import io.barnabas.harness.OldKafka;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.GroupProtocol;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@link Move} from three brokers of the current Apache Kafka. */
@Command(
    name = "move",
    header = "Applications move from three Kafka brokers, with the same offsets.",
    description = {
      "Mirrors topics with all codecs, compaction, deleted records, and aborted and open",
      "transactions under load, while nodes on both sides are killed. After the promotion it",
      "compares all records. Producers, groups of both protocols and Kafka Streams go on."
    })
public final class MoveScenario extends Scenario {
  private static final List<String> JVM =
      List.of("-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  @Mixin private Move.Options options = new Move.Options();

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    Map<String, String> settings = new HashMap<>(Link.settings(3));
    settings.put("broker.session.timeout.ms", Integer.toString(OldKafka.SESSION_MS));
    try (ClusterProcess kafka =
            ClusterProcess.kafka(
                ClassPaths.ofBuild(), bed.directory().resolve("source"), 3, JVM, settings);
        Move move = new Move(kafka.ids().stream().map(kafka::node).toList(), bed, report)) {
      move.carryOut(options, List.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER), List.of());
    }
    return Move.SHOWN;
  }
}
