package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.explain.group.GroupProblem;
import io.barnabas.reports.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.GroupListing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Scheduled jobs and librdkafka consumers with unusual habits get no warning on three nodes. The
 * load is light, unlike that of {@link HealthyClientsTest}. The property {@code healthy.minutes}
 * sets the duration.
 */
@Tag("soak")
class ScheduledClientsTest {
  @RegisterExtension
  static final ExplainFixture.Provider SITUATIONS = new ExplainFixture.Provider();

  private static final long DURATION_NANOS =
      TimeUnit.MINUTES.toNanos(Integer.getInteger("healthy.minutes", 20));
  private static final long PAUSE_MS = 1_000;
  private static final String TOPIC = "ticks";
  private static final Set<String> PYTHON_GROUPS =
      Set.of("c-job", "c-job-848", "c-sink", "c-checkpoints", "c-pattern");

  private final Map<String, Map<Verdict, Integer>> verdicts = new TreeMap<>();
  private final Set<String> warnings = new TreeSet<>();
  private final Set<String> seenAbsent = new TreeSet<>();

  private static void start(UnusualClients clients) {
    clients.producer("writer", TOPIC, UnusualClients.PARTITIONS, 2_000);
    clients.job("job", TOPIC, 1, 110, Map.of());
    clients.job("parallel-job", TOPIC, 3, 50, Map.of());
    clients.job("parallel-job-848", TOPIC, 2, 80, Map.of("group.protocol", "consumer"));
  }

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void noExplanationWarns(ExplainFixture situation) throws Exception {
    ForeignClient.PYTHON_SERIALIZERS.mustBeInstalled();
    situation.topic(TOPIC, UnusualClients.PARTITIONS, Map.of());
    Process python =
        new ProcessBuilder(
                ForeignClient.NEW_PYTHON,
                "src/test/python/scheduled_confluent.py",
                situation.cluster().bootstrapServers(),
                TOPIC)
            .redirectErrorStream(true)
            .redirectOutput(Path.of("target", "scheduled-python.log").toFile())
            .start();
    try (UnusualClients clients = new UnusualClients(situation.clients())) {
      start(clients);
      long beganNanos = System.nanoTime();
      while (System.nanoTime() - beganNanos < DURATION_NANOS) {
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        for (GroupListing group : situation.admin().listGroups().valid().get()) {
          explain(situation, List.of("group", group.groupId()));
          explain(situation, List.of("cluster"));
          TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        }
        assertThat(python.isAlive()).as("see target/scheduled-python.log").isTrue();
      }
    } finally {
      python.destroyForcibly().waitFor();
    }
    verdicts.forEach((subject, counts) -> System.out.println(subject + ": " + counts));
    assertThat(warnings).isEmpty();
    assertThat(verdicts).containsKeys(PYTHON_GROUPS.toArray(String[]::new));
    assertThat(verdicts.values()).as("%s", verdicts).allMatch(it -> it.containsKey(Verdict.WELL));
    assertThat(seenAbsent)
        .contains("job", "parallel-job", "parallel-job-848", "c-job", "c-job-848");
  }

  private void explain(ExplainFixture situation, List<String> subject) {
    List<String> command = new ArrayList<>(List.of("explain", "--json"));
    command.addAll(1, subject);
    CommandLine.Result result = situation.run(command);
    assertThat(result.output()).as("%s: %s", subject, result.errors()).isNotEmpty();
    Explanation explanation = Json.read(result.output(), Explanation.class);
    String name = subject.getLast();
    verdicts
        .computeIfAbsent(name, _ -> new TreeMap<>())
        .merge(explanation.verdict(), 1, Integer::sum);
    explanation.findings().stream()
        .filter(Finding::isProblem)
        .forEach(it -> warnings.add("%s: %s %s".formatted(name, it.cause(), it.what())));
    if (explanation.has(GroupProblem.NO_MEMBERS)) {
      seenAbsent.add(name);
    }
  }
}
