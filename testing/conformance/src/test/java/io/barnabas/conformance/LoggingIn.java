package io.barnabas.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;

/**
 * Authenticates with Kafka's Java client. Runs in the tests' own process with the newest release,
 * and from its source with old releases and the JDK that these need. So it uses nothing else of the
 * project, and only what Java 17 has.
 */
final class LoggingIn {
  /** TLS stands for authentication by certificate. */
  static final List<String> MECHANISMS =
      List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "TLS");

  /** Only the user may see this topic. */
  static final String TOPIC = "private";

  /** The name of the files with the wrong token and the wrong certificate. */
  static final String STRANGER = "stranger";

  private final String saslServers;
  private final String tlsServers;
  private final String user;
  private final String password;
  private final Path secrets;

  /**
   * The programs in other languages take the same arguments.
   *
   * @param arguments servers with SASL, servers with TLS, user, password, and a directory with
   *     NAME.token, NAME.key.pem and NAME.crt.pem of the user and the stranger, and node.crt.pem
   */
  LoggingIn(List<String> arguments) {
    saslServers = arguments.get(0);
    tlsServers = arguments.get(1);
    user = arguments.get(2);
    password = arguments.get(3);
    secrets = Path.of(arguments.get(4));
  }

  /** Prints the outcomes. */
  public static void main(String[] arguments) throws Exception {
    new LoggingIn(List.of(arguments)).outcomes().forEach(System.out::println);
  }

  /** Tries each mechanism with the right secret and with a wrong one. */
  List<String> outcomes() throws IOException, InterruptedException {
    List<String> outcomes = new ArrayList<>();
    for (String mechanism : MECHANISMS) {
      outcomes.add(mechanism + " True " + outcome(settings(mechanism, true)));
      outcomes.add(mechanism + " False " + outcome(settings(mechanism, false)));
    }
    return outcomes;
  }

  private static String outcome(Map<String, Object> settings) throws InterruptedException {
    try (Admin client = Admin.create(settings)) {
      return client.listTopics().names().get().contains(TOPIC) ? "in" : "without rights";
    } catch (ExecutionException e) {
      return e.getCause() instanceof AuthenticationException ? "refused" : e.toString();
    }
  }

  /** The settings of a client with the right secret, or with a wrong one. */
  Map<String, Object> settings(String mechanism, boolean isRight) throws IOException {
    String owner = isRight ? user : STRANGER;
    return switch (mechanism) {
      case "TLS" -> withCertificate(owner);
      case "OAUTHBEARER" -> withToken(owner);
      default -> withPassword(mechanism, isRight ? password : "wrong");
    };
  }

  private Map<String, Object> withPassword(String mechanism, String given) {
    String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
    return Map.of(
        "bootstrap.servers",
        saslServers,
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        mechanism,
        "sasl.jaas.config",
        "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
            .formatted(module, user, given));
  }

  private Map<String, Object> withToken(String owner) throws IOException {
    return Map.of(
        "bootstrap.servers",
        saslServers,
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        "OAUTHBEARER",
        "sasl.login.callback.handler.class",
        GivenToken.class,
        "sasl.jaas.config",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required token=\"%s\";"
            .formatted(read(owner + ".token")));
  }

  private Map<String, Object> withCertificate(String owner) throws IOException {
    return Map.of(
        "bootstrap.servers",
        tlsServers,
        "security.protocol",
        "SSL",
        "ssl.truststore.type",
        "PEM",
        "ssl.truststore.certificates",
        read("node.crt.pem"),
        "ssl.keystore.type",
        "PEM",
        "ssl.keystore.key",
        read(owner + ".key.pem"),
        "ssl.keystore.certificate.chain",
        read(owner + ".crt.pem"));
  }

  private String read(String file) throws IOException {
    return Files.readString(secrets.resolve(file));
  }

  /** Gives the client the token in its JAAS text. Release 2.8 has no class for signed tokens. */
  public static final class GivenToken implements AuthenticateCallbackHandler {
    private String value = "";

    @Override
    public void configure(
        Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> jaas) {
      value = String.valueOf(jaas.get(0).getOptions().get("token"));
    }

    @Override
    public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
      for (Callback callback : callbacks) {
        if (!(callback instanceof OAuthBearerTokenCallback wanted)) {
          throw new UnsupportedCallbackException(callback);
        }
        long nowMs = System.currentTimeMillis();
        wanted.token(
            new Token(value, Set.of(), nowMs + TimeUnit.HOURS.toMillis(1), "client", nowMs));
      }
    }

    @Override
    public void close() {}
  }

  /** Only the value goes to the node. */
  private record Token(
      String value, Set<String> scope, long lifetimeMs, String principalName, Long startTimeMs)
      implements OAuthBearerToken {}
}
