package io.barnabas.conformance;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Starts Kafka and Barnabas with the same plug-ins and settings, and gives tests their clients'
 * verdicts.
 */
final class PluginSubjects {
  static final String ALLOWED = "allowed";

  static final Path MANUAL = Path.of("../../docs/operating/plugins.md");

  private PluginSubjects() {}

  /** Copies those of a plug-in's jars whose file names pass a test. */
  static void copyJars(String plugin, Path directory, Predicate<String> isWanted)
      throws IOException {
    for (String jar : Objects.requireNonNull(jarsOf(plugin).toFile().list())) {
      if (isWanted.test(jar)) {
        Files.copy(jarsOf(plugin).resolve(jar), directory.resolve(jar));
      }
    }
  }

  /**
   * The directory into which the build has copied a plug-in and its libraries from Maven Central.
   */
  static Path jarsOf(String plugin) {
    return Path.of("target", "plugins", plugin).toAbsolutePath();
  }

  /**
   * Kafka finds plug-ins on its class path. It ignores plugin.path, in which Barnabas finds them.
   */
  static ClassPaths classPaths(Path jars) {
    ClassPaths built = ClassPaths.ofBuild();
    return new ClassPaths(built.barnabas(), built.kafka() + File.pathSeparator + jars.resolve("*"));
  }

  static BrokerProcess start(
      SubjectKind kind, Path directory, Path jars, Map<String, String> settings) throws Exception {
    Map<String, String> all = new TreeMap<>(settings);
    all.put("plugin.path", jars.toString());
    ClassPaths paths = classPaths(jars);
    return switch (kind) {
      case APACHE_KAFKA -> BrokerProcess.kafka(paths, directory, Subject.KAFKA_JVM, all);
      case BARNABAS ->
          BrokerProcess.barnabas(
              paths, directory, StartCache.options(paths.barnabas(), "-Xmx512m"), all);
    };
  }

  /**
   * The settings that give the listener named PLAINTEXT these SASL mechanisms. Nodes use the first.
   */
  static Map<String, String> withSasl(String... mechanisms) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
    settings.put("inter.broker.listener.name", "PLAINTEXT");
    settings.put("sasl.enabled.mechanisms", String.join(",", mechanisms));
    settings.put("sasl.mechanism.inter.broker.protocol", mechanisms[0]);
    settings.put(
        "listener.name.plaintext.plain.sasl.jaas.config",
        PlainLoginModule.class.getName()
            + " required username=admin password=admin user_admin=admin user_alice=alice;");
    settings.put("super.users", "User:admin;User:ANONYMOUS");
    settings.put("group.initial.rebalance.delay.ms", "0");
    settings.put("offsets.topic.num.partitions", "1");
    return settings;
  }

  /** A client of PLAIN whose password is its name. */
  static Map<String, Object> plainClient(String servers, String user) {
    return client(
        servers,
        "PLAIN",
        "%s required username=%s password=%s;"
            .formatted(PlainLoginModule.class.getName(), user, user));
  }

  static Map<String, Object> tokenClient(String servers, String token) {
    Map<String, Object> settings =
        client(
            servers,
            "OAUTHBEARER",
            "%s required token=\"%s\";".formatted(OAuthBearerLoginModule.class.getName(), token));
    settings.put("sasl.login.callback.handler.class", GivenToken.class.getName());
    return settings;
  }

  static Map<String, Object> client(String servers, String mechanism, String jaas) {
    return new HashMap<>(
        Map.of(
            "bootstrap.servers",
            servers,
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            mechanism,
            "sasl.jaas.config",
            jaas));
  }

  /** Presents the token in the JAAS text. */
  public static final class GivenToken implements AuthenticateCallbackHandler {
    private String token = "";

    @Override
    public void configure(
        Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
      token = String.valueOf(entries.getFirst().getOptions().get("token"));
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
      if (!(callbacks[0] instanceof OAuthBearerTokenCallback asked)) {
        throw new UnsupportedCallbackException(callbacks[0]);
      }
      long nowMs = System.currentTimeMillis();
      asked.token(new BasicOAuthBearerToken(token, Set.of(), nowMs + 3_600_000, "client", nowMs));
    }

    @Override
    public void close() {}
  }

  /**
   * Returns {@link #ALLOWED}, or the simple name of the exception with which the request is
   * refused.
   */
  static String verdict(Callable<?> request) throws Exception {
    try {
      request.call();
      return ALLOWED;
    } catch (ExecutionException | KafkaException e) {
      Throwable cause = e instanceof ApiException || e.getCause() == null ? e : e.getCause();
      return cause.getClass().getSimpleName();
    }
  }

  static String createTopic(Map<String, Object> client, String topic) throws Exception {
    try (Admin admin = Admin.create(client)) {
      return verdict(
          () -> admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get());
    }
  }

  static String write(Map<String, Object> client, String topic) throws Exception {
    try (var producer =
        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      return verdict(() -> producer.send(new ProducerRecord<>(topic, "v")).get());
    }
  }

  /** Reads a record of a topic as a member of a group. */
  static String read(Map<String, Object> client, String topic, String group) throws Exception {
    Map<String, Object> settings = new HashMap<>(client);
    settings.putAll(
        Map.of("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", "false"));
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      return verdict(() -> {
        Await.until("a record", 60_000, () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        return true;
      });
    }
  }

  static AclBinding allowing(String user, AclOperation operation, String topic) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
  }
}
