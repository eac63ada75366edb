package io.barnabas.diagnostics.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.FakeCall;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Access;
import io.barnabas.net.Client;
import io.barnabas.net.RefusedRequest;
import io.barnabas.net.clients.ClientTable;
import io.barnabas.net.clients.TrackedClient;
import io.barnabas.reports.Query;
import io.barnabas.reports.clients.ClientsQuery;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.clients.FailedConnection.Cause;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.clients.Refusal.Denial;
import io.barnabas.reports.clients.Refusal.DenyingAcl;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Clock;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/** The caller is ANONYMOUS. */
class ClientsFeatureTest {
  private final Clock clock = new SimulatedWorld(1, SimulationOptions.defaults()).clock();
  private final ClientTable table = new ClientTable(clock, 16 << 20);

  private static Client client(String user, String host) {
    InetSocketAddress address = InetSocketAddress.createUnresolved(host, 1);
    return new Client(1, "CLIENTS", address, address, new KafkaPrincipal("User", user));
  }

  private TrackedClient connect(String user, String host, String id) {
    return table
        .newConnectionTracker()
        .recordRequest(client(user, host), id, ApiKeys.PRODUCE, clock.nanoTime());
  }

  private ClientsReport ask(ClientsQuery query, Access access) {
    return new ClientsFeature(clock, 1, () -> ClusterImage.empty(""), table)
        .report(query, new FakeCall(0, "caller", access));
  }

  private List<String> ids(ClientsQuery query) {
    return ask(query, Access.UNLIMITED).clients().stream()
        .map(each -> each.key().clientId())
        .toList();
  }

  private static RefusedRequest denial(String topic) {
    DenyingAcl acl = new DenyingAcl("User:*", "*", "WRITE", "rule-name", true);
    return RefusedRequest.of(ApiKeys.PRODUCE, Errors.TOPIC_AUTHORIZATION_FAILED)
        .withResource(Optional.of(topic), 0)
        .withMessage("Not for " + topic)
        .withDenial(new Denial("WRITE", Refusal.Reason.DENIED_BY_ACL, Optional.of(acl)));
  }

  @Test
  void withoutDescribeOnTheClusterOnlyOwnClientsShowAndNoAcl() {
    connect("ANONYMOUS", "mine", "own").recordRefusal(denial("orders"));
    connect("bob", "bobs-host", "foreign");
    table
        .newConnectionTracker()
        .recordFailure(client("ANONYMOUS", "failing-host"), Cause.TLS_FAILED, "no TLS");

    assertThat(Json.of(ask(ClientsQuery.all(), Access.UNLIMITED)))
        .contains("bobs-host", "failing-host", "rule-name", "DENIED_BY_ACL");
    ClientsReport report = ask(ClientsQuery.all(), (_, type, _) -> type == ResourceType.TOPIC);
    assertThat(report.ownOnly()).isTrue();
    assertThat(report.omitted() + report.omittedFailures()).isZero();
    assertThat(Json.of(report))
        .contains("mine", "orders", "WRITE")
        .doesNotContain("bob", "foreign", "failing-host", "rule-name", "DENIED_BY_ACL");
  }

  @Test
  void aTopicWithoutDescribeIsNeitherNamedNorFoundByAFilter() {
    TrackedClient client = connect("ANONYMOUS", "mine", "own");
    client.recordProduce("secret", 1);
    client.recordFetch("secret", 0, 0, 1, false);
    client.recordRefusal(denial("secret"));
    Access access = (_, _, name) -> !name.equals("secret");

    assertThat(Json.of(ask(ClientsQuery.all(), access)))
        .contains("TOPIC_AUTHORIZATION_FAILED")
        .doesNotContain("secret");
    assertThat(ask(ClientsQuery.all().ofTopics(List.of("secret")), access).clients()).isEmpty();
  }

  @Test
  void filtersSelectClientsAndTheBusiestComeFirst() {
    String longId = "c".repeat(1_000);
    connect("alice", "one", "a").recordProduce("orders", 10);
    connect("alice", "two", "b").recordFetch("orders", 0, 0, 20, false);
    connect("alice", "two", longId).recordRefusal(denial("other"));

    assertThat(ids(ClientsQuery.top(2))).containsExactly("b", "a");
    assertThat(ask(ClientsQuery.top(2), Access.UNLIMITED).omitted()).isEqualTo(1);
    assertThat(ids(ClientsQuery.all().ofTopics(List.of("orders")))).containsExactly("b", "a");
    assertThat(ids(ClientsQuery.all().ofHosts(List.of("one")))).containsExactly("a");
    assertThat(ids(ClientsQuery.all().ofClients(List.of(longId))))
        .isEqualTo(ids(ClientsQuery.all().refused()))
        .containsExactly("c".repeat(256));
  }

  @Test
  void aReportFitsIntoItsResponse() {
    for (int id = 0; id < 10; id++) {
      TrackedClient client = connect("alice", "one", "wide-" + id);
      for (int partition = 0; partition < 20_000; partition++) {
        client.recordFetch("orders", partition, Long.MAX_VALUE, 1, false);
      }
    }
    ClientsReport report = ask(ClientsQuery.all().includingPartitions(), Access.UNLIMITED);
    assertThat(report.clients()).isNotEmpty();
    assertThat(report.omitted()).isEqualTo(10 - report.clients().size()).isPositive();
    assertThat(Json.bytesOf(report).length).isLessThan(Query.MAX_REPORT_BYTES);
  }
}
