package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.harness.BrokerProcess;
import io.barnabas.harness.ClassPaths;
import io.barnabas.world.simulated.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeAclsOptions;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A login module, a principal builder and an authorizer, each in its own subdirectory. */
class SharedClassesTest {
  private static final String IMPORTS =
      """
      import java.util.*;
      import org.apache.kafka.common.security.auth.*;
      import org.apache.kafka.server.authorizer.*;
      """;

  private static final Map<String, String> CLASSES =
      Map.of(
          "Member",
          "extends KafkaPrincipal { public Member(String name) { super(USER_TYPE, name); } }",
          "OwnModule",
          "extends org.apache.kafka.common.security.plain.PlainLoginModule {}",
          "AnyPassword",
          """
          implements AuthenticateCallbackHandler {
            public void configure(
                Map<String, ?> configs, String mechanism,
                List<javax.security.auth.login.AppConfigurationEntry> entries) {}
            public void handle(javax.security.auth.callback.Callback[] asked) {
              ((org.apache.kafka.common.security.plain.PlainAuthenticateCallback) asked[1])
                  .authenticated(true);
            }
            public void close() {}
          }\
          """,
          "Builder",
          """
          implements KafkaPrincipalBuilder {
            public KafkaPrincipal build(AuthenticationContext context) {
              return new Member(context instanceof SaslAuthenticationContext sasl
                  ? sasl.server().getAuthorizationID() : "ANONYMOUS");
            }
            public byte[] serialize(KafkaPrincipal who) { return who.getName().getBytes(); }
            public KafkaPrincipal deserialize(byte[] name) { return new Member(new String(name)); }
          }\
          """,
          "NoMembers",
          """
          implements Authorizer {
            public List<AuthorizationResult> authorize(
                AuthorizableRequestContext context, List<Action> actions) {
              return List.of(context.principal() instanceof Member
                  ? AuthorizationResult.DENIED : AuthorizationResult.ALLOWED);
            }
            public Map start(AuthorizerServerInfo server) { return Map.of(); }
            public List createAcls(AuthorizableRequestContext context, List acls) { return null; }
            public List deleteAcls(AuthorizableRequestContext context, List acls) { return null; }
            public List acls(org.apache.kafka.common.acl.AclBindingFilter filter) { return null; }
            public void configure(Map<String, ?> configs) {}
            public void close() {}
          }\
          """);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory = Path.of("target");

  private static void runTool(String name, List<String> arguments) {
    ToolProvider tool = ToolProvider.findFirst(name).orElseThrow();
    assertThat(tool.run(System.out, System.err, arguments.toArray(String[]::new))).isZero();
  }

  private void compile() throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", ClassPaths.ofBuild().barnabas()));
    for (Map.Entry<String, String> type : CLASSES.entrySet()) {
      String source = "%spublic class %s %s".formatted(IMPORTS, type.getKey(), type.getValue());
      arguments.add(
          Files.writeString(directory.resolve(type.getKey() + ".java"), source).toString());
    }
    runTool("javac", arguments);
  }

  private void install(String plugin, String... classes) throws IOException {
    Path jar = Files.createDirectories(directory.resolve("plugins/" + plugin)).resolve("own.jar");
    List<String> arguments = new ArrayList<>(List.of("cf", jar.toString()));
    for (String name : classes) {
      arguments.addAll(List.of("-C", directory.toString(), name + ".class"));
    }
    runTool("jar", arguments);
  }

  /** The node runs its login only because it has a quorum. */
  @Test
  void aLoginFindsItsModuleAndAnAuthorizerNeverMistakesAPrincipal() throws Exception {
    compile();
    install("login", "OwnModule");
    install("handler", "AnyPassword");
    install("builder", "Builder", "Member");
    install("authorizer", "NoMembers", "Member");
    Map<String, String> settings = PluginSubjects.withSasl("PLAIN");
    settings.put("controller.quorum.voters", "1@127.0.0.1:" + FreePorts.one());
    String plain = "listener.name.plaintext.plain.sasl.";
    settings.put(plain + "jaas.config", "OwnModule required username=admin password=admin;");
    settings.put(plain + "login.class", DefaultLogin.class.getName());
    settings.put(plain + "server.callback.handler.class", "AnyPassword");
    settings.put("principal.builder.class", "Builder");
    settings.put("authorizer.class.name", "NoMembers");
    try (BrokerProcess node =
            PluginSubjects.start(
                SubjectKind.BARNABAS,
                directory.resolve("node"),
                directory.resolve("plugins"),
                settings);
        Admin alice = Admin.create(PluginSubjects.plainClient(node.bootstrapServers(), "alice"))) {
      var described =
          alice
              .describeAcls(AclBindingFilter.ANY, new DescribeAclsOptions().timeoutMs(20_000))
              .values();
      Await.until(
          "the copy is reported",
          60_000,
          () -> node.output().contains("The class Member is both in " + directory));
      assertThatThrownBy(described::get).hasCauseInstanceOf(TimeoutException.class);
    }
  }
}
