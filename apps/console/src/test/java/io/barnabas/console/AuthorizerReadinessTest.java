package io.barnabas.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The probes of a node whose authorizer plug-in is late or broken. */
class AuthorizerReadinessTest {
  private static final List<String> PROBES = List.of("/ready", "/in-sync");

  /** Has the fault that a setting names. */
  public static final class FaultyAuthorizer implements Authorizer {
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private String fault = "";

    @Override
    public void configure(Map<String, ?> configs) {
      fault = (String) Objects.requireNonNull(configs.get("example.fault"));
    }

    @Override
    public Map<Endpoint, CompletableFuture<Void>> start(AuthorizerServerInfo server) {
      if (fault.equals("start")) {
        ready.completeExceptionally(new IllegalStateException("no rules"));
      } else if (!fault.equals("late")) {
        ready.complete(null);
      }
      return Map.of(server.interBrokerEndpoint(), ready);
    }

    @Override
    public List<AuthorizationResult> authorize(
        AuthorizableRequestContext context, List<Action> actions) {
      return switch (fault) {
        case "library" -> throw new IllegalStateException(new NoSuchMethodError("parse"));
        case "old" -> throw new NoClassDefFoundError("org/apache/kafka/common/Gone");
        case "server" -> throw new IllegalStateException("the server is down");
        default -> List.of(AuthorizationResult.DENIED);
      };
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
      return List.of();
    }

    @Override
    public List<CompletableFuture<AclCreateResult>> createAcls(
        AuthorizableRequestContext context, List<AclBinding> acls) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<CompletableFuture<AclDeleteResult>> deleteAcls(
        AuthorizableRequestContext context, List<AclBindingFilter> filters) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  private static void run(String fault, StartedNode.Body body) {
    StartedNode.run(
        1,
        Map.of(
            "authorizer.class.name",
            FaultyAuthorizer.class.getName(),
            "super.users",
            "User:ANONYMOUS",
            "example.fault",
            fault),
        node -> {
          node.complete();
          node.pass(300);
          body.run(node);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "late, waits for the plug-in of authorizer.class.name",
    "start, could not start: java.lang.IllegalStateException: no rules",
    "old, Gone. The plug-in was built for another version of Kafka",
    "library, NoSuchMethodError: parse. Check that the versions of the plug-in's jars fit"
  })
  void theProbesSayWhyTheAuthorizerDoesNotWork(String fault, String reason) {
    run(
        fault,
        node -> {
          for (String path : PROBES) {
            assertThat(node.get(path).status()).isEqualTo(503);
            assertThat(node.get(path).body()).contains(reason);
          }
          assertThat(node.get("/ready?exclude=authorizer").status()).isEqualTo(200);
          assertThat(node.get("/live").status()).isEqualTo(200);
        });
  }

  @Test
  void anAuthorizerWhoseServerIsDownLeavesTheNodeReady() {
    run(
        "server",
        node -> {
          for (String path : PROBES) {
            assertThat(node.get(path).status()).isEqualTo(200);
          }
        });
  }
}
