package io.barnabas.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.admin.Blocking;
import io.barnabas.admin.explain.ClusterCause;
import io.barnabas.admin.explain.Severity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Principals and addresses that would match other clients than they seem to name. */
class AmbiguousNamesTest {
  private static final String ACCOUNT = "system:serviceaccount:shop:default";

  private static ServedNode node;
  private static Terminal terminal;
  private static Admin kafkaTool;

  @RegisterExtension final Operator operator = new Operator();

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    node =
        ServedNode.start(
            data,
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS"));
    terminal = node.terminal();
    kafkaTool = Admin.create(Map.<String, Object>of("bootstrap.servers", node.address()));
  }

  @AfterAll
  static void stop() {
    kafkaTool.close();
    node.close();
  }

  /** Runs a command in which a tilde stands for a space inside an argument. */
  private static Terminal.Result run(String command) {
    List<String> words =
        new ArrayList<>(List.of((command + " " + terminal.options()).split(" ", -1)));
    words.replaceAll(word -> word.replace('~', ' '));
    return Terminal.execute(words);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          acls create --deny write --topic no --user system:shop     | write User:system:shop.
          acls create --deny write --topic no --user Team:bob        | write User:Team:bob.
          acls create --deny write --topic no --user bob~            | invisible
          acls create --deny write --topic no~ --user bob            | invisible
          acls create --deny write --topic no --user shop-*          | literally
          acls create --deny write --topic no --user bob --host db   | IP address
          acls create --deny write --topic no --user bob --host 10/8 | IP address
          acls create create-tokens --token-owner user:no --user bob | write User:no.
          acls grant streams no --user user:bob                      | write User:bob.
          acls test write --topic no --user system:shop              | write User:system:shop.
          acls test write --topic no --user Team:bob                 | write User:Team:bob.
          acls test write --topic no --user bob --host localhost     | IP address
          acls list --user system:shop                               | write User:system:shop.
          acls delete --user system:shop                             | write User:system:shop.
          quotas set --user User:bob producer_byte_rate=1            | Write bob.
          quotas set --client-id no~ producer_byte_rate=1            | invisible
          quotas set --ip db connection_creation_rate=1              | IP address
          tokens create --owner User:bob                             | Write bob.
          """)
  void commandsRefuse(String command, String reason) {
    Terminal.Result result = run(command);
    assertThat(result.errors()).contains(reason);
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(terminal.output("acls list")).doesNotContain("topic no");
  }

  @Test
  void theConsoleRefusesToo() {
    String acl =
        """
        {"create": [{"principal": "%s", "permission": "deny", "operation": "write",
         "resourceType": "TOPIC", "resourceName": "web", "patternType": "LITERAL", "host": "*"}]}
        """;
    for (String name : List.of(ACCOUNT, "alice ")) {
      assertThatThrownBy(() -> node.post("/api/v1/acls/effect", acl.formatted(name)))
          .hasMessageContaining("code: 400");
    }
    assertThatCode(() -> node.post("/api/v1/acls/effect", acl.formatted("User:" + ACCOUNT)))
        .doesNotThrowAnyException();
  }

  @Test
  void aUserWithColonsIsDeniedByItsWholePrincipal() {
    terminal.output("acls create write --topic payments --user *");
    terminal.output("acls create write --deny --topic payments --user User:" + ACCOUNT);
    assertThat(run("acls test write --topic payments --user User:" + ACCOUNT).output())
        .contains("may not write");
  }

  @ParameterizedTest
  @CsvSource({"2001:db8::1, 1", "2001:db8:0:0:0:0:0:1, 1", "2001:DB8::0:1, 1", "2001:db8::2, 0"})
  void everySpellingOfAnAddressGetsTheSameVerdict(String host, int exitCode) {
    terminal.output("acls create read --topic six --user bob");
    terminal.output("acls create read --deny --topic six --user bob --host 2001:db8::1");
    assertThat(run("acls test read --topic six --user bob --host " + host).exitCode())
        .isEqualTo(exitCode);
  }

  @Test
  void aStoredUserWithATrailingSpaceLooksDifferentAndCanBeDeleted(@TempDir Path files)
      throws Exception {
    String password = " --password-file " + Files.writeString(files.resolve("p"), "secret");
    assertThat(run("users create carol~" + password).errors()).contains("invisible");
    assertThat(run("users create User:carol" + password).errors()).contains("Write carol.");
    ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    Blocking.await(
        kafkaTool
            .alterUserScramCredentials(
                List.of(new UserScramCredentialUpsertion("carol ", info, "old")))
            .all());

    assertThat(terminal.output("users list")).contains("\"carol \"");
    assertThat(run("users create carol~" + password).exitCode()).isZero();
    assertThat(run("users delete carol~").output()).contains("Deleted \"carol \".");
  }

  @ParameterizedTest
  @CsvSource({ACCOUNT + ", *", "'User:dave ', *", "User:dave, db.example.com"})
  @Follows(cause = "ACL_MATCHES_NOTHING", command = "acls delete", in = "AclFindings")
  void explainListsADenialThatAnotherToolHasStored(String principal, String host) {
    terminal.output("acls create write --deny --topic stored --prefix --user dave");
    AclBinding denial =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "stored", PatternType.PREFIXED),
            new AccessControlEntry(principal, host, AclOperation.WRITE, AclPermissionType.DENY));
    Blocking.await(kafkaTool.createAcls(List.of(denial)).all());

    Operator.Advice advice = operator.sees(terminal, "cluster", ClusterCause.ACL_MATCHES_NOTHING);
    assertThat(advice.finding().severity()).isEqualTo(Severity.WARNING);
    advice.follow("acls delete");
    advice.isResolved();
    assertThat(terminal.output("acls list --user dave")).contains("topic stored");
  }
}
