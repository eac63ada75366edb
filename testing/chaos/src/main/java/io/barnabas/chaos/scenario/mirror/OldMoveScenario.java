package io.barnabas.chaos.scenario.mirror;

import io.barnabas.chaos.scenario.Report;
import io.barnabas.chaos.scenario.Scenario;
import io.barnabas.chaos.scenario.Testbed;
import io.barnabas.harness.OldKafka;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.GroupProtocol;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@link Move} from the oldest Kafka that a mirror supports. */
@Command(
    name = "move-old",
    header = "Applications move from Kafka 2.8, with the message formats v0 and v1.",
    description = "As move, from one broker with ZooKeeper, which Maven downloads.")
public final class OldMoveScenario extends Scenario {
  private static final String FORMAT = "message.format.version";
  private static final int MAGIC_POSITION = 16;

  @Mixin private Move.Options options = new Move.Options();

  @Override
  protected String run(Testbed bed, Report report) throws Exception {
    try (OldKafka kafka = OldKafka.start(bed.directory().resolve("source"), Link.settings(1));
        Move move = new Move(List.of(kafka.broker()), bed, report)) {
      move.carryOut(
          options,
          List.of(GroupProtocol.CLASSIC),
          List.of(
              new Events("v0", Map.of(FORMAT, "0.9.0")),
              new Events("v1", Map.of(FORMAT, "0.10.2"))));
      for (int magic = 0; magic <= 1; magic++) {
        Path segment =
            kafka.broker().dataDirectory().resolve("v" + magic + "-0", "0".repeat(20) + ".log");
        if (Files.readAllBytes(segment)[MAGIC_POSITION] != magic) {
          report.complain("the source did not write the format v" + magic);
        }
      }
    }
    return Move.SHOWN;
  }
}
