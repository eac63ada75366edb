package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** One node of Barnabas that enforces ACLs. Its users authenticate with PLAIN. */
final class SecuredNode implements AutoCloseable {
  static final String SUPER_USER = "alice";

  /** The password of all users. */
  static final String PASSWORD = "a-secret";

  private static final Path TARGET = Path.of("target");
  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required ";

  private final BrokerProcess process;
  private final Path directory;

  private SecuredNode(BrokerProcess process, Path directory) {
    this.process = process;
    this.directory = directory;
  }

  /**
   * Starts a node.
   *
   * @param users they have no ACLs at first
   * @param more further settings, which go before the usual ones
   */
  static SecuredNode start(List<String> users, Map<String, String> more)
      throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>();
    settings.put("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
    settings.put("sasl.enabled.mechanisms", "PLAIN");
    settings.put(
        "listener.name.plaintext.plain.sasl.jaas.config",
        Stream.concat(Stream.of(SUPER_USER), users.stream())
            .map(user -> "user_%s=\"%s\"".formatted(user, PASSWORD))
            .collect(Collectors.joining(" ", PLAIN, ";")));
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:" + SUPER_USER);
    settings.put("http.listener", "");
    settings.put("group.initial.rebalance.delay.ms", "0");
    settings.put("offsets.topic.num.partitions", "1");
    settings.put("transaction.state.log.num.partitions", "1");
    settings.putAll(more);
    ClassPaths classPaths = ClassPaths.ofBuild();
    Path directory = TARGET.resolve("subjects").resolve("secured-" + System.nanoTime());
    List<String> options = StartCache.options(classPaths.barnabas(), "-Xmx512m");
    return new SecuredNode(
        BrokerProcess.barnabas(classPaths, directory, options, settings), directory);
  }

  String bootstrapServers() {
    return process.bootstrapServers();
  }

  /** The node's log output. */
  String output() throws IOException {
    return process.output();
  }

  /** The settings with which a client finds this node and authenticates as a user. */
  Map<String, Object> login(String user) {
    return Map.of(
        "bootstrap.servers",
        bootstrapServers(),
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        "PLAIN",
        "sasl.jaas.config",
        PLAIN + "username=\"%s\" password=\"%s\";".formatted(user, PASSWORD));
  }

  /** The same as lines of a file, with a prefix before each name. */
  List<String> loginLines(String user, String prefix) {
    return login(user).entrySet().stream()
        .map(each -> prefix + each.getKey() + "=" + each.getValue())
        .toList();
  }

  /** The same as a file for {@code --command-config}. */
  Path loginFile(String user) throws IOException {
    return Files.write(directory.resolve(user + ".properties"), loginLines(user, ""));
  }

  /** Runs {@code barnabas acls grant} with a program and its name. */
  void grant(String user, String... preset) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("acls", "grant"));
    command.addAll(List.of(preset));
    command.addAll(List.of("--user", user, "--bootstrap", bootstrapServers()));
    command.addAll(List.of("--client-config", loginFile(SUPER_USER).toString()));
    CommandLine.Result granted = CommandLine.run(command);
    assertThat(granted.exitCode()).as(granted.errors()).isZero();
  }

  /** Allows a user operations on one topic or group. */
  void allow(String user, ResourceType type, String name, AclOperation... operations)
      throws Exception {
    ResourcePattern resource = new ResourcePattern(type, name, PatternType.LITERAL);
    List<AclBinding> rules =
        Arrays.stream(operations)
            .map(each -> new AccessControlEntry("User:" + user, "*", each, AclPermissionType.ALLOW))
            .map(entry -> new AclBinding(resource, entry))
            .toList();
    try (Admin admin = Admin.create(login(SUPER_USER))) {
      admin.createAcls(rules).all().get();
    }
  }

  /** What the node has refused a user so far, such as "READ the TOPIC orders". */
  List<String> refusals(String user) throws IOException {
    return Pattern.compile("User:%s at \\S+ may not (.*?): ".formatted(user))
        .matcher(output())
        .results()
        .map(line -> line.group(1))
        .distinct()
        .toList();
  }

  @Override
  public void close() {
    process.close();
  }
}
