package io.barnabas.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.metadata.SecurityImage;
import io.barnabas.security.authorizer.Authorizer;
import io.barnabas.security.authorizer.Authorizer.Subject;
import io.barnabas.security.authorizer.Authorizer.Verdict;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
  private final SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());

  private static Optional<String> read(RefusalLog log, String topic) {
    Subject subject = new Subject("User:alice", "10.0.0.1");
    Verdict verdict =
        new Authorizer(Set.of(), false)
            .decide(SecurityImage.EMPTY, subject, AclOperation.READ, ResourceType.TOPIC, topic);
    return log.line(subject, AclOperation.READ, ResourceType.TOPIC, topic, verdict);
  }

  @Test
  void aRefusalHasOneLineInAPeriod() {
    world.run(() -> {
      RefusalLog log = new RefusalLog(world.clock(), false);
      String line =
          "User:alice at 10.0.0.1 could not, with an authorizer, READ the TOPIC a: no ACL"
              + " allows it.";
      assertThat(read(log, "a")).contains(line);
      world.threads().sleep(TimeUnit.MINUTES.toNanos(59));
      assertThat(read(log, "a")).isEmpty();
      assertThat(read(log, "b")).isPresent();
      world.threads().sleep(TimeUnit.MINUTES.toNanos(1));
      assertThat(read(log, "a")).contains(line);
      assertThat(read(log, "b")).isEmpty();
    });
  }

  /** Otherwise a client could write lines of its own into the log, or fill it with long names. */
  @Test
  void aLineIsOneLineWhateverTheClientNames() {
    world.run(() -> {
      RefusalLog log = new RefusalLog(world.clock(), true);
      assertThat(read(log, "a\nUser:bob may\u001b[2K" + "b".repeat(30_000)))
          .hasValueSatisfying(line ->
              assertThat(line)
                  .contains("TOPIC a\\nUser:bob may\\u001b[2Kbbb")
                  .matches("\\P{Cntrl}{100,400}"));
    });
  }

  @Test
  void manyRefusalsDoNotFillTheLog() {
    world.run(() -> {
      RefusalLog log = new RefusalLog(world.clock(), true);
      int lines = 0;
      for (int topic = 0; topic < 25_000; topic++) {
        lines += read(log, "t" + topic).isPresent() ? 1 : 0;
      }
      assertThat(lines).isBetween(100, 101);
    });
  }

  @Test
  void onlyTheStartOfALongNameIsKept() {
    world.run(() -> {
      RefusalLog log = new RefusalLog(world.clock(), true);
      String start = "t".repeat(Short.MAX_VALUE - 1);
      assertThat(read(log, start + "a")).isPresent();
      assertThat(read(log, start + "b")).isEmpty();
    });
  }
}
