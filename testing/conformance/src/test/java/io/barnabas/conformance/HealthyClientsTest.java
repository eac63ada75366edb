package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.explain.client.ClientCause;
import io.barnabas.reports.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.GroupListing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Healthy but unusual clients get no warning, however often they are explained. The property {@code
 * healthy.minutes} sets the duration, and {@code healthy.nodes} the size of the cluster.
 */
@Tag("soak")
class HealthyClientsTest {
  @RegisterExtension
  static final ExplainFixture.Provider SITUATIONS =
      new ExplainFixture.Provider(Integer.getInteger("healthy.nodes", 3));

  private static final long DURATION_NANOS =
      TimeUnit.MINUTES.toNanos(Integer.getInteger("healthy.minutes", 20));
  private static final List<String> TOPICS =
      List.of("steady", "bursts", "idle", "payments", "sums");
  private static final List<String> STREAMS = List.of("streams-classic", "streams-streams");
  private static final String CROWD = "crowd-";
  private static final long LIMIT_MS = 180_000;
  private static final long PAUSE_MS = 200;

  /** These report measured times, and are true on a busy machine. They are only counted. */
  private static final Set<ClientCause> OF_THE_MACHINE =
      Set.of(
          ClientCause.SLOW_DISK,
          ClientCause.SLOW_REPLICAS,
          ClientCause.SLOW_PROCESSING,
          ClientCause.SLOW_SENDING);

  /** Until its second commit, nothing shows whether a consumer without membership still runs. */
  private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(330);

  private final Map<String, Map<Verdict, Integer>> counts = new TreeMap<>();
  private final Map<String, Integer> warnings = new TreeMap<>();
  private final Set<String> complaints = new TreeSet<>();
  private final Map<String, Integer> lateDoubts = new TreeMap<>();
  private int lateRounds;

  @TempDir private Path directory = Path.of("target");

  private static Map<String, String> commitsEvery(int seconds, String protocol) {
    return Map.of("auto.commit.interval.ms", seconds + "000", "group.protocol", protocol);
  }

  private static void start(UnusualClients clients) {
    clients.producer("writer", "steady", 6, 500);
    clients.producer("burster", "bursts", 6_000, 100_000);
    clients.transactionalProducer("payer", "payments");
    clients.member("every-30-s", "steady", 0, commitsEvery(30, "classic"));
    clients.member("every-60-s", "steady", 0, commitsEvery(60, "consumer"));
    clients.member("every-5-min", "steady", 0, commitsEvery(300, "classic"));
    clients.member("never", "steady", 0, Map.of("enable.auto.commit", "false"));
    clients.outsider("manual", "steady", Map.of());
    clients.outsider("manual-5-min", "steady", commitsEvery(300, "classic"));
    clients.member("after-bursts", "bursts", 8, Map.of("max.poll.records", "100"));
    clients.member("after-bursts-60-s", "bursts", 1, commitsEvery(60, "classic"));
    clients.member("idler", "idle", 0, Map.of());
    clients.member("latest", "steady", 0, Map.of("auto.offset.reset", "latest"));
    clients.member(
        "latest-idler",
        "idle",
        0,
        Map.of("auto.offset.reset", "latest", "enable.auto.commit", "false"));
    clients.member("committed", "payments", 0, Map.of("isolation.level", "read_committed"));
    clients.member(
        "committed-30-s",
        "payments",
        0,
        Map.of("isolation.level", "read_committed", "auto.commit.interval.ms", "30000"));
    clients.outsider(
        "manual-committed-30-s",
        "payments",
        Map.of("isolation.level", "read_committed", "auto.commit.interval.ms", "30000"));
    // More than the explanation of the cluster examines in full.
    for (int i = 0; i < 22; i++) {
      clients.member(
          CROWD + i, "idle", 0, Map.of("enable.auto.commit", "false", "fetch.max.wait.ms", "5000"));
    }
    clients.shareMember("sharer", "steady");
    clients.shareMember("burst-sharer", "bursts");
  }

  /** With the commit interval that Kafka Streams has by default. */
  private Frameworks streams(ExplainFixture situation, String name) throws Exception {
    return Frameworks.start(
        "io.barnabas.frameworks.WordCount",
        List.of(
            situation.cluster().bootstrapServers(),
            name,
            "steady",
            "sums",
            directory.resolve(name).toString(),
            "commit.interval.ms=30000",
            "client.id=" + name,
            "group.protocol=" + name.substring("streams-".length())),
        Path.of("target", name + ".log"));
  }

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void noExplanationWarns(ExplainFixture situation) throws Exception {
    for (String topic : TOPICS) {
      situation.topic(topic, UnusualClients.PARTITIONS, Map.of());
    }
    try (var producer = situation.clients().producer(Map.of())) {
      UnusualClients.send(producer, "idle", 30);
    }
    try (UnusualClients clients = new UnusualClients(situation.clients());
        Frameworks classic = streams(situation, STREAMS.getFirst());
        Frameworks streams = streams(situation, STREAMS.getLast())) {
      start(clients);
      List<List<String>> subjects = subjects(situation, clients);
      long beganNanos = System.nanoTime();
      while (System.nanoTime() - beganNanos < DURATION_NANOS) {
        boolean isSettled = System.nanoTime() - beganNanos >= SETTLED_NANOS;
        lateRounds += isSettled ? 1 : 0;
        for (List<String> subject : subjects) {
          explain(situation, subject, isSettled);
          TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        }
        classic.check();
        streams.check();
      }
    }
    counts.forEach((kind, verdicts) -> System.out.println("explain " + kind + ": " + verdicts));
    System.out.println("Warnings and errors: " + warnings);
    System.out.println("Cannot tell in the last " + lateRounds + " rounds: " + lateDoubts);
    assertThat(complaints).isEmpty();
    assertThat(lateDoubts.values()).as("%s", lateDoubts).allMatch(it -> it <= 1 + lateRounds / 10);
  }

  /** Waits until all groups exist. */
  private static List<List<String>> subjects(ExplainFixture situation, UnusualClients clients)
      throws Exception {
    List<String> groups = new ArrayList<>(clients.groups());
    groups.addAll(STREAMS);
    Await.until(
        "all groups",
        LIMIT_MS,
        PAUSE_MS,
        () ->
            situation.admin().listGroups().valid().get().stream()
                .map(GroupListing::groupId)
                .collect(Collectors.toSet())
                .containsAll(groups));
    List<List<String>> subjects = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      subjects.add(List.of("group", groups.get(i)));
      if (i % 10 == 0) {
        subjects.add(List.of("cluster"));
      }
    }
    clients.names().forEach(name -> subjects.add(List.of("client", name)));
    STREAMS.forEach(name -> subjects.add(List.of("client", name + "-StreamThread-1-consumer")));
    TOPICS.forEach(topic -> subjects.add(List.of("topic", topic)));
    subjects.removeIf(subject -> subject.getLast().startsWith(CROWD));
    return subjects;
  }

  private void explain(ExplainFixture situation, List<String> subject, boolean isSettled) {
    List<String> command = new ArrayList<>(List.of("explain", "--json"));
    command.addAll(1, subject);
    CommandLine.Result result = situation.run(command);
    if (result.output().isEmpty()) {
      complaints.add(subject + " failed: " + result.errors());
      return;
    }
    Explanation explanation = Json.read(result.output(), Explanation.class);
    counts
        .computeIfAbsent(subject.getFirst(), _ -> new EnumMap<>(Verdict.class))
        .merge(explanation.verdict(), 1, Integer::sum);
    List<Finding> problems = explanation.findings().stream().filter(Finding::isProblem).toList();
    for (Finding problem : problems) {
      warnings.merge(problem.cause(), 1, Integer::sum);
      if (OF_THE_MACHINE.stream().noneMatch(problem::is)) {
        complaints.add(subject + " " + problem.cause());
      }
    }
    if (!explanation.isHealthy()) {
      System.out.println(subject + " " + problems + " " + explanation.unknowns());
    }
    if (isSettled && explanation.verdict() == Verdict.CANNOT_TELL) {
      lateDoubts.merge(String.join(" ", subject), 1, Integer::sum);
    }
  }
}
