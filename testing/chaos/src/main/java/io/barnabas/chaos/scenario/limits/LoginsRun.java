package io.barnabas.chaos.scenario.limits;

import io.barnabas.chaos.clients.Latencies;
import io.barnabas.chaos.clients.Repeater;
import io.barnabas.chaos.scenario.Report;
import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.CachingScramClient;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * A good client authenticates again and again and writes records: first alone, and then beside each
 * load of {@link UnauthenticatedClients}. For one thread.
 */
final class LoginsRun {
  static final String GOOD = "good";
  static final String WITHOUT_ACLS = "guest";
  static final String KEY_ID = "only";

  private static final String TOPIC = "orders";
  private static final Duration BETWEEN_RECORDS = Duration.ofMillis(10);
  private static final Duration BETWEEN_LOGINS = Duration.ofMillis(50);
  private static final int KEY_BITS = 2048;

  /** A client has 30 s to authenticate. The node looks once a second, and may be late. */
  private static final Duration LONGEST_KEPT = Duration.ofSeconds(33);

  /** The memory that any load may cost. */
  private static final long SLACK_BYTES = 8L * NodeMemory.MIB;

  private static final long BYTES_PER_CONNECTION = 32 << 10;

  /**
   * By default a node has 64 MiB for requests of 500 kB. Clients without authentication get a
   * quarter.
   */
  private static final long LOGIN_SHARE_BYTES = 64L * NodeMemory.MIB / 4;

  /**
   * What to measure.
   *
   * @param clients that begin to authenticate and stop
   * @param slowerMs see {@link Latencies.Summary#isLike}
   */
  record Plan(int clients, Duration measured, int recordBytes, double slowerMs) {}

  /** What the good client saw in one period, and the node's state at its end. */
  private record Period(
      Latencies.Summary logins, Latencies.Summary writes, int open, NodeMemory memory) {}

  private final BrokerProcess node;
  private final Plan plan;
  private final Report report;
  private final CachingScramClient scram =
      new CachingScramClient(GOOD, ClientAccess.passwordOf(GOOD));
  private final Latencies logins = new Latencies();
  private final List<Object[]> keptRows = new ArrayList<>();

  LoginsRun(BrokerProcess node, Plan plan, Report report) {
    this.node = node;
    this.plan = plan;
    this.report = report;
  }

  /** Of a node that is the whole cluster. Writes the key for tokens into the directory. */
  static Map<String, String> settings(Path directory) throws IOException {
    Map<String, String> settings = new HashMap<>();
    settings.put("controller.quorum.voters", "");
    settings.put("listeners", "SASL_PLAINTEXT://127.0.0.1:{port}");
    settings.put("sasl.enabled.mechanisms", "SCRAM-SHA-512,PLAIN,OAUTHBEARER");
    settings.put("initial.scram.users", GOOD + "=" + ClientAccess.passwordOf(GOOD));
    settings.put(
        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
        ClientAccess.plainJaas(List.of(GOOD, WITHOUT_ACLS)));
    settings.put("sasl.oauthbearer.jwks.endpoint.url", writeKey(directory).toUri().toString());
    settings.put("sasl.oauthbearer.expected.issuer", "issuer");
    settings.put("sasl.oauthbearer.expected.audience", "log");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:" + GOOD);
    return settings;
  }

  private static Path writeKey(Path directory) throws IOException {
    RSAPublicKey key;
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(KEY_BITS);
      key = (RSAPublicKey) generator.generateKeyPair().getPublic();
    } catch (GeneralSecurityException e) {
      throw new IOException("this JVM has no RSA", e);
    }
    Base64.Encoder digits = Base64.getUrlEncoder().withoutPadding();
    return Files.writeString(
        Files.createDirectories(directory).resolve("keys.json").toAbsolutePath(),
        "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"%s\",\"n\":\"%s\",\"e\":\"%s\"}]}"
            .formatted(
                KEY_ID,
                digits.encodeToString(key.getModulus().toByteArray()),
                digits.encodeToString(key.getPublicExponent().toByteArray())));
  }

  void run() throws IOException, InterruptedException {
    ClientAccess access =
        ClientAccess.withLogin(
            node.bootstrapServers(), ClientAccess.SCRAM, GOOD, ClientAccess.passwordOf(GOOD));
    access.createTopic(new NewTopic(TOPIC, 1, (short) 1));
    SteadyProducer producer =
        new SteadyProducer(
            access,
            new SteadyProducer.Load(TOPIC, List.of(0), plan.recordBytes(), BETWEEN_RECORDS));
    Repeater loggingIn = new Repeater("the good client's login", BETWEEN_LOGINS, this::logIn);
    report.table(
        "load",
        "good login, " + Latencies.HEADING,
        "good write",
        "open connections",
        NodeMemory.HEADING);
    // The JVMs compile meanwhile.
    Thread.sleep(plan.measured().dividedBy(2));
    Period alone = watch("none", List.of(), new UnauthenticatedClients(node.address()), producer);
    load("wrong passwords", FailedAuthentications.wrongPasswords(), 0, alone, producer);
    load("clients that stop", FailedAuthentications.stopping(plan.clients()), 0, alone, producer);
    // By default the unfinished messages are more than the node's memory for all requests.
    List<UnauthenticatedClients.Kind> longMessages =
        FailedAuthentications.longMessages(plan.clients() / 3);
    load("long messages", longMessages, LOGIN_SHARE_BYTES, alone, producer);
    loggingIn.finish();
    producer.finish();
    report.table("client", "connections", "kept for ms, shortest", "longest");
    keptRows.forEach(report::row);
  }

  private void logIn() throws IOException {
    long beganNanos = logins.asked();
    try (RawClient client = RawClient.connect(node.address())) {
      scram.authenticate(client);
      logins.responded(beganNanos);
    }
  }

  /** The good client's times include those while the strangers arrive. */
  private Period watch(
      String name,
      List<UnauthenticatedClients.Kind> kinds,
      UnauthenticatedClients strangers,
      SteadyProducer producer)
      throws IOException, InterruptedException {
    var _ = logins.take();
    var _ = producer.latencies().take();
    for (UnauthenticatedClients.Kind kind : kinds) {
      strangers.start(kind);
    }
    Thread.sleep(plan.measured());
    Period period =
        new Period(
            logins.take(), producer.latencies().take(), strangers.openCount(), NodeMemory.of(node));
    report.row(name, period.logins(), period.writes(), period.open(), period.memory());
    return period;
  }

  /**
   * Runs one load, until the node has ended all its connections.
   *
   * @param sharedBytes the memory that the load may cost beyond that of its connections
   */
  private void load(
      String name,
      List<UnauthenticatedClients.Kind> kinds,
      long sharedBytes,
      Period alone,
      SteadyProducer producer)
      throws IOException, InterruptedException {
    UnauthenticatedClients strangers = new UnauthenticatedClients(node.address());
    // The measurement of the memory has stopped the node. The good client gets over that.
    Thread.sleep(Duration.ofSeconds(1));
    Period period = watch(name, kinds, strangers, producer);
    strangers.finish(LONGEST_KEPT);
    strangers.complaints().forEach(report::complain);
    kinds.forEach(kind -> judgeKept(kind, strangers.keptMs(kind)));
    long grownBytes = period.memory().bytesMoreThan(alone.memory());
    if (grownBytes > SLACK_BYTES + sharedBytes + BYTES_PER_CONNECTION * period.open()) {
      report.complain("%s: the memory grew by %s MiB".formatted(name, grownBytes / NodeMemory.MIB));
    }
    if (!period.logins().isLike(alone.logins(), plan.slowerMs())) {
      report.complain(name + ": the good client's logins were slower");
    }
    if (!period.writes().isLike(alone.writes(), plan.slowerMs())) {
      report.complain(name + ": the good client's writes were slower");
    }
  }

  private void judgeKept(UnauthenticatedClients.Kind kind, LongSummaryStatistics keptMs) {
    keptRows.add(new Object[] {kind.name(), keptMs.getCount(), keptMs.getMin(), keptMs.getMax()});
    if (keptMs.getMax() > LONGEST_KEPT.toMillis()) {
      report.complain(kind.name() + ": the node kept a connection for " + keptMs.getMax() + " ms");
    }
  }
}
