package io.barnabas.net.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.barnabas.net.Client;
import io.barnabas.net.RefusedRequest;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.FailedConnection;
import io.barnabas.reports.clients.FailedConnection.Cause;
import io.barnabas.reports.clients.PartitionFetch;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.clients.RequestTimes;
import io.barnabas.reports.clients.TopicTraffic;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Clock;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class ClientTableTest {
  private static final int MAX_BYTES = 256 << 10;

  private long nowMs;

  private final Clock clock =
      new Clock() {
        @Override
        public long nanoTime() {
          return TimeUnit.MILLISECONDS.toNanos(nowMs - 1_000_000);
        }

        @Override
        public long wallTimeMillis() {
          return nowMs;
        }

        @Override
        public Timer schedule(long delayNanos, Runnable action) {
          throw new UnsupportedOperationException("The table needs no timer");
        }
      };

  private final ClientTable table = new ClientTable(clock, MAX_BYTES);

  private static Client client(String user, String host) {
    return new Client(
        1,
        "CLIENTS",
        InetSocketAddress.createUnresolved("node", 9092),
        InetSocketAddress.createUnresolved(host, 1),
        new KafkaPrincipal("User", user));
  }

  private TrackedClient send(ConnectionTracker connection, String clientId, ApiKeys api) {
    return connection.recordRequest(client("alice", "a"), clientId, api, clock.nanoTime());
  }

  private void visit(String user, String host, String clientId) {
    nowMs++;
    ConnectionTracker connection = table.newConnectionTracker();
    connection.recordRequest(client(user, host), clientId, ApiKeys.PRODUCE, clock.nanoTime());
    connection.close();
  }

  private List<String> ids() {
    return table.clients(_ -> true, false).stream().map(each -> each.key().clientId()).toList();
  }

  private ClientReport only() {
    List<ClientReport> all = table.clients(_ -> true, true);
    assertThat(all).hasSize(1);
    return all.getFirst();
  }

  @Test
  void aClientOutlivesItsConnectionsByAnHour() {
    ConnectionTracker first = table.newConnectionTracker();
    ConnectionTracker second = table.newConnectionTracker();
    send(first, "app", ApiKeys.METADATA);
    assertThat(only().onlyBootstrapped()).isTrue();
    send(second, "app", ApiKeys.PRODUCE);
    assertThat(only().onlyBootstrapped()).isFalse();
    assertThat(only().connections()).isEqualTo(2);

    first.close();
    nowMs += TimeUnit.HOURS.toMillis(2);
    assertThat(only().connections()).isEqualTo(1);
    send(second, "app", ApiKeys.PRODUCE);
    second.close();
    nowMs += TimeUnit.MINUTES.toMillis(59);
    assertThat(only().connections()).isZero();
    nowMs += TimeUnit.MINUTES.toMillis(2);
    assertThat(ids()).isEmpty();
  }

  @Test
  void ratesFallToZeroButTimesAndOffsetsStay() {
    ConnectionTracker connection = table.newConnectionTracker();
    for (int i = 0; i < 1_000; i++) {
      TrackedClient row = send(connection, "app", ApiKeys.PRODUCE);
      row.recordProduce("in", 100);
      row.recordFetch("out", 3, i, 50, false);
      row.recordWriteWait(1, 3);
      row.recordResponse(ApiKeys.PRODUCE, 1_000_000, 8_000_000, 0, 0);
      nowMs += 100;
    }
    assertThat(only().rates().requestsPerSecond()).isCloseTo(10, within(0.1));
    assertThat(only().rates().bytesOutPerSecond()).isCloseTo(500, within(5.0));
    assertThat(only().produced().getFirst().bytesPerSecond()).isCloseTo(1_000, within(10.0));

    nowMs += 30_000;
    assertThat(only().rates().bytesPerSecond()).isZero();
    RequestTimes times = only().produceTimes().orElseThrow();
    assertThat(List.of(times.localMs(), times.diskMs(), times.replicasMs()))
        .containsExactly(1.0, 2.0, 6.0);
    assertThat(only().fetched().getFirst().partitions())
        .containsExactly(new PartitionFetch(3, 999, 99_900, false));
  }

  @Test
  void aFloodOfClientIdsDisplacesOnlyItsOwnHostsClosedClients() {
    visit("bob", "a", "other-user");
    visit("alice", "b", "other-host");
    send(table.newConnectionTracker(), "still-open", ApiKeys.PRODUCE);
    for (int i = 0; i < 5_000; i++) {
      visit("alice", "a", i + "x".repeat(30_000));
    }
    assertThat(ids())
        .contains("other-user", "other-host", "still-open")
        .anyMatch(id -> id.startsWith("4999x"))
        .allMatch(id -> id.length() <= 256)
        .hasSizeBetween(50, MAX_BYTES / 2_000);
  }

  @Test
  void aFloodOfHostsDoesNotDisplaceAnotherPrincipal() {
    for (int i = 0; i < 20; i++) {
      visit("bob", "b", "bob-" + i);
    }
    for (int i = 0; i < 2_000; i++) {
      visit("alice", "host-" + i, "flood");
    }
    assertThat(ids()).filteredOn(id -> id.startsWith("bob-")).hasSize(20);
  }

  @Test
  void anEvictedClientWithAConnectionReturns() {
    ConnectionTracker quiet = table.newConnectionTracker();
    send(quiet, "quiet", ApiKeys.PRODUCE);
    for (int i = 0; i < 500; i++) {
      nowMs++;
      send(table.newConnectionTracker(), "open-" + i, ApiKeys.PRODUCE);
    }
    send(quiet, "quiet", ApiKeys.PRODUCE);
    assertThat(ids()).doesNotContain("quiet");
    nowMs += 30_000;
    send(quiet, "quiet", ApiKeys.PRODUCE);
    assertThat(ids()).contains("quiet");
  }

  @Test
  void topicsAndRefusalsOfOneClientAreBounded() {
    ConnectionTracker connection = table.newConnectionTracker();
    TrackedClient row = send(connection, "app", ApiKeys.FETCH);
    for (int i = 0; i < 10_000; i++) {
      row.recordFetch("topic-" + i, i % 100, 0, 1, true);
      row.recordRefusal(
          RefusedRequest.of(ApiKeys.FETCH, Errors.OFFSET_OUT_OF_RANGE)
              .withResource(Optional.of("topic-" + i / 2), 0)
              .withMessage("x".repeat(10_000)));
    }
    assertThat(only().isIncomplete()).isTrue();
    assertThat(Json.bytesOf(only()).length).isLessThan(MAX_BYTES / 8);
    assertThat(only().refusals()).hasSize(16).extracting(Refusal::count).containsOnly(2L);
    assertThat(only().refusals().getFirst().topic()).contains("topic-4999");

    nowMs += 60_000;
    send(connection, "app", ApiKeys.FETCH).recordFetch("new", 50, 0, 1, true);
    assertThat(only().fetched()).extracting(TopicTraffic::topic).contains("new");
  }

  @Test
  void aFloodOfFailuresDisplacesNeitherClientsNorOtherFailures() {
    visit("alice", "a", "app");
    table
        .newConnectionTracker()
        .recordFailure(client("", "b"), Cause.AUTHENTICATION_FAILED, "other host");
    table.newConnectionTracker().recordFailure(client("", "a"), Cause.TLS_FAILED, "other cause");
    for (int i = 0; i < 5_000; i++) {
      ConnectionTracker connection = table.newConnectionTracker();
      connection.recordUnauthenticatedRequest("flood-" + i);
      connection.recordFailure(client("", "a"), Cause.AUTHENTICATION_FAILED, "flood");
    }
    assertThat(ids()).containsExactly("app");
    assertThat(table.failedConnections())
        .hasSizeLessThan(MAX_BYTES / 8 / 400)
        .extracting(FailedConnection::message)
        .contains("other host", "other cause", "flood");
    nowMs += TimeUnit.MINUTES.toMillis(61);
    assertThat(table.failedConnections()).isEmpty();
  }
}
