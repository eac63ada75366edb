package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.Krb5LoginModule;
import io.barnabas.harness.ChildProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.harness.ClientAccess;
import io.barnabas.harness.JavaProcess;
import io.barnabas.harness.RawClient;
import io.barnabas.harness.RawSasl;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.utils.Utils;

/**
 * Debian's KDC on 127.0.0.1, with the realms of make-kdc.sh. Kafka's clients in this JVM use it
 * until it is closed, so only one may exist at a time.
 */
final class Kdc implements AutoCloseable {
  static final Path PROGRAMS = Path.of("../../target/kerberos/usr").toAbsolutePath().normalize();
  static final String NODE = "kafka/localhost@EXAMPLE.ORG";

  private static final String CONFIGURATION = "java.security.krb5.conf";
  private static final String SCRIPT = "src/test/resources/io/barnabas/conformance/make-kdc.sh";
  private static final int LIMIT_SECONDS = 120;

  private final Path directory;
  private final int port = FreePorts.one();
  private Optional<ChildProcess> process = Optional.empty();

  /** A GSSAPI client, and the token with which it begins. */
  static final class Begun {
    private final SaslClient sasl;
    final byte[] firstToken;

    private Begun(SaslClient sasl) throws IOException {
      this.sasl = sasl;
      firstToken = sasl.evaluateChallenge(new byte[0]);
    }

    void complete(RawClient connection) throws IOException {
      RawSasl.complete(connection, sasl, firstToken);
    }

    /** Authenticates after SaslHandshake version 0, and reads no response to the last token. */
    void completeWithRawTokens(RawClient connection) throws IOException {
      RawSasl.handshake(connection, "GSSAPI", 0);
      sendRaw(connection, firstToken);
      while (!sasl.isComplete()) {
        byte[] challenge = Utils.toArray(connection.receiveFrame().orElseThrow());
        sendRaw(connection, sasl.evaluateChallenge(challenge));
      }
    }

    private static void sendRaw(RawClient connection, byte[] token) throws IOException {
      connection.sendBytes(
          ByteBuffer.allocate(Integer.BYTES + token.length).putInt(token.length).put(token).flip());
    }
  }

  /** Starts the KDC, with the principal {@link #NODE}. Skips the test if it is not installed. */
  Kdc(Path directory) throws IOException, InterruptedException {
    ForeignClient.KERBEROS.mustBeInstalled();
    this.directory = Files.createDirectories(directory).toAbsolutePath();
    succeed(List.of("bash", SCRIPT, this.directory.toString(), Integer.toString(port)));
    System.setProperty(CONFIGURATION, configuration().toString());
    add(NODE);
    start();
  }

  Path configuration() {
    return directory.resolve("krb5.conf");
  }

  void start() throws IOException, InterruptedException {
    List<String> command = wrapped("krb5kdc", "-n", "-r", "EXAMPLE.ORG", "-r", "OTHER.ORG");
    ChildProcess started = new ChildProcess(command, directory.resolve("kdc.log"));
    process = Optional.of(started);
    started.await(
        "the KDC listens",
        () -> {
          new Socket(InetAddress.getLoopbackAddress(), port).close();
          return true;
        });
  }

  void stop() {
    process.ifPresent(ChildProcess::close);
    process = Optional.empty();
  }

  /** Creates principals, each with a keytab of its own. */
  void add(String... principals) throws IOException, InterruptedException {
    for (String principal : principals) {
      administer(principal, "addprinc", "-randkey", "+requires_preauth");
      exportKeys(principal);
    }
  }

  /** Adds the KDC's present keys of a principal to its keytab. */
  void exportKeys(String principal) throws IOException, InterruptedException {
    administer(principal, "ktadd", "-norandkey", "-k", keytab(principal).toString());
  }

  /** Runs a command of kadmin whose last argument is the principal. */
  void administer(String principal, String... command) throws IOException, InterruptedException {
    List<String> all = wrapped("kadmin.local", "-r", principal.split("@", 2)[1]);
    all.addAll(List.of(command));
    all.add(principal);
    succeed(all);
  }

  Path keytab(String principal) {
    return directory.resolve(principal.replace('/', '_') + ".keytab");
  }

  /** Runs a program with this KDC's configuration, and returns its output. */
  String run(String... command) throws IOException, InterruptedException {
    return succeed(wrapped(command));
  }

  /** Runs kcat with the ticket of a principal, and returns its output. */
  String kcat(String principal, int port, String arguments)
      throws IOException, InterruptedException {
    ForeignClient.KCAT.mustBeInstalled();
    run("kinit", "-k", "-t", keytab(principal).toString(), principal);
    String options =
        "-X security.protocol=sasl_plaintext -X sasl.kerberos.min.time.before.relogin=0";
    return run("kcat -q -b localhost:%s %s %s".formatted(port, options, arguments).split(" ", -1));
  }

  private List<String> wrapped(String... command) {
    List<String> all = new ArrayList<>(List.of(directory.resolve("run").toString()));
    all.addAll(List.of(command));
    return all;
  }

  private String succeed(List<String> command) throws IOException, InterruptedException {
    JavaProcess.Result result =
        JavaProcess.run(command, LIMIT_SECONDS, directory.resolve("command.log").toFile());
    assertThat(result.exitCode()).as("%s: %s", command, result.output()).isZero();
    return result.output();
  }

  /** The JAAS text of a principal. It makes a JVM forget the KDC of an earlier test. */
  String jaas(String principal) {
    return ("%s required useKeyTab=true storeKey=true refreshKrb5Config=true"
            + " keyTab=\"%s\" principal=\"%s\";")
        .formatted(Krb5LoginModule.class.getName(), keytab(principal), principal);
  }

  ClientAccess client(String bootstrapServers, String principal) {
    return new ClientAccess(
        Map.of(
            "bootstrap.servers",
            bootstrapServers,
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.kerberos.service.name",
            "kafka",
            "sasl.jaas.config",
            jaas(principal)));
  }

  /** Writes a client's settings to a file, and returns its path. */
  String file(Map<String, String> settings) throws IOException {
    Path file = Files.createTempFile(directory, "client", ".properties");
    return Files.write(file, settings.entrySet().stream().map(String::valueOf).toList()).toString();
  }

  /** Begins an authentication at {@link #NODE}. */
  Begun begin(String principal) throws LoginException {
    Subject subject = new Subject();
    Krb5LoginModule module = new Krb5LoginModule();
    module.initialize(
        subject,
        null,
        new HashMap<>(),
        Map.of(
            "useKeyTab",
            "true",
            "refreshKrb5Config",
            "true",
            "keyTab",
            keytab(principal).toString(),
            "principal",
            principal));
    module.login();
    module.commit();
    return Subject.callAs(
        subject,
        () -> {
          SaslClient client =
              Sasl.createSaslClient(
                  new String[] {"GSSAPI"}, null, "kafka", "localhost", Map.of(), null);
          return new Begun(client);
        });
  }

  /** The command for Barnabas with this KDC, and with the modules and exports of a release. */
  List<String> launcher(String... moreOptions) throws IOException {
    List<String> options =
        new ArrayList<>(
            List.of(
                PackagedRuntime.limitModules(),
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-D%s=%s".formatted(CONFIGURATION, configuration())));
    Pattern.compile("--add-exports=[\\w./=-]+")
        .matcher(Files.readString(Path.of("../../barnabas")))
        .results()
        .forEach(each -> options.add(each.group()));
    options.addAll(List.of(moreOptions));
    return JavaProcess.command(
        options, ClassPaths.ofBuild().barnabasForTakeover(), "io.barnabas.cli.Main", List.of());
  }

  @Override
  public void close() {
    stop();
    System.clearProperty(CONFIGURATION);
  }
}
