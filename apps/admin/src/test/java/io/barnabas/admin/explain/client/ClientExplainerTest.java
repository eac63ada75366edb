package io.barnabas.admin.explain.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.client.MissingNode;
import io.barnabas.admin.client.Responses;
import io.barnabas.admin.explain.Explanation;
import io.barnabas.admin.explain.Finding;
import io.barnabas.admin.explain.Verdict;
import io.barnabas.admin.explain.group.GroupSurvey;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.clients.Rates;
import io.barnabas.reports.clients.Refusal;
import io.barnabas.reports.clients.RequestTimes;
import io.barnabas.reports.clients.TopicTraffic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which reports are a problem, and which are not. All times are seconds before now. */
class ClientExplainerTest {
  private static final long NOW_MS = 10_000_000;
  private static final RequestTimes QUICK = new RequestTimes(100, NOW_MS, 1, 1, 1, 0, 0, 0);

  private static ClientReport client(
      String id, Optional<RequestTimes> writes, List<Refusal> refusals) {
    return new ClientReport(
        new ClientKey(id, "User:bob", "10.0.0.5", "CLIENTS"),
        Optional.empty(),
        "10.0.0.1:9092",
        1,
        0,
        NOW_MS,
        OptionalLong.empty(),
        writes.isEmpty(),
        Rates.NONE,
        writes.map(times -> new TopicTraffic("orders", 1, times.lastMs(), List.of())).stream()
            .toList(),
        List.of(),
        writes,
        Optional.empty(),
        refusals,
        List.of(),
        false);
  }

  private static ClientReport refused(String error, String message, int first, int last) {
    Refusal refusal =
        new Refusal(
            "Produce",
            error,
            Optional.of(Refusal.Resource.topic("orders")),
            OptionalInt.of(0),
            OptionalLong.empty(),
            Optional.of(message),
            Optional.empty(),
            10,
            NOW_MS - first * 1_000L,
            NOW_MS - last * 1_000L);
    return client("app", Optional.of(QUICK), List.of(refusal));
  }

  private static Explanation explain(String advertised, int silent, ClientReport... clients) {
    List<MissingNode> missing =
        IntStream.range(2, 2 + silent)
            .mapToObj(
                id -> new MissingNode(id, MissingNode.Reason.SILENT, "", "", OptionalLong.empty()))
            .toList();
    return ClientExplainer.explain(
        query -> {
          List<ClientReport> asked =
              Stream.of(clients).limit(query.clientIds().isEmpty() ? clients.length : 1).toList();
          ClientsReport report =
              new ClientsReport(
                  NOW_MS, asked, List.of(), Map.of("CLIENTS", advertised), false, 0, 0);
          return new Responses<>(new TreeMap<>(Map.of(1, report)), missing);
        },
        () -> new GroupSurvey.Result(List.of(), List.of()),
        "app");
  }

  private static List<String> findings(String advertised, ClientReport... clients) {
    return explain(advertised, 0, clients).findings().stream()
        .map(each -> each.severity() + " " + each.cause())
        .toList();
  }

  private static List<String> findings(ClientReport client) {
    return findings("10.0.0.1:9092", client);
  }

  @Test
  void aRefusalIsAProblemUntilLaterWritesSucceed() {
    assertThat(findings(refused("KAFKA_STORAGE_ERROR", Refusal.DISK_FULL, 60, 1)))
        .containsExactly("ERROR DISK_FULL");
    assertThat(findings(refused("KAFKA_STORAGE_ERROR", Refusal.DISK_FULL, 60, 30)))
        .containsExactly("NOTE DISK_FULL");
    assertThat(findings(refused("MESSAGE_TOO_LARGE", "", 60, 30)))
        .containsExactly("ERROR RECORD_TOO_LARGE");
    assertThat(findings(refused("MESSAGE_TOO_LARGE", "", 600, 600)))
        .containsExactly("NOTE RECORD_TOO_LARGE");
  }

  private static List<String> commandsToAllow(String group) {
    Refusal refusal =
        new Refusal(
            "JoinGroup",
            "GROUP_AUTHORIZATION_FAILED",
            Optional.of(new Refusal.Resource("GROUP", group)),
            OptionalInt.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.of(new Refusal.Denial("READ", Refusal.Reason.NO_ACL_ALLOWS, Optional.empty())),
            1,
            NOW_MS,
            NOW_MS);
    ClientKey key = new ClientKey("app", "User:bob", "10.0.0.5", "CLIENTS");
    return DenialTexts.describe(key, refusal).steps().stream()
        .flatMap(step -> step.command().stream())
        .toList();
  }

  @Test
  void noAclForAllGroupsIsSuggested() {
    assertThat(commandsToAllow("billing"))
        .containsExactly("barnabas acls create read --user User:bob --group billing");
    assertThat(commandsToAllow("*")).isEmpty();
  }

  @Test
  void withMostNodesSilentAClientIsNeitherWellNorUnseen() {
    ClientReport writer = client("app", Optional.of(QUICK), List.of());
    assertThat(explain("", 0, writer).verdict()).isEqualTo(Verdict.WELL);
    assertThat(explain("", 2, writer).verdict()).isEqualTo(Verdict.CANNOT_TELL);
    assertThat(explain("", 0).verdict()).isEqualTo(Verdict.NOT_WELL);
    assertThat(explain("", 2).verdict()).isEqualTo(Verdict.CANNOT_TELL);
  }

  @Test
  void aRetriableErrorWithoutATopicIsOverOnceTheClientNoLongerGetsIt() {
    for (int last : List.of(1, 60)) {
      Refusal refusal =
          new Refusal(
              "OffsetFetch",
              "NOT_COORDINATOR",
              Optional.empty(),
              OptionalInt.empty(),
              OptionalLong.empty(),
              Optional.empty(),
              Optional.empty(),
              4,
              NOW_MS - 70_000,
              NOW_MS - last * 1_000L);
      assertThat(findings(client("app", Optional.of(QUICK), List.of(refusal))))
          .containsExactly((last == 1 ? "WARNING" : "NOTE") + " REQUEST_REFUSED");
    }
  }

  @Test
  void anOldRefusalIsToldInThePast() {
    assertThat(explain("", 0, refused("NOT_LEADER_OR_FOLLOWER", "", 400, 360)).findings())
        .map(Finding::what)
        .containsExactly(
            "Writes to orders-0 failed with NOT_LEADER_OR_FOLLOWER, last 6 min 0 s ago.");
  }

  @Test
  void aClientThatGaveUpWithoutReachingALeaderKeepsANote() {
    ClientReport gone =
        new ClientReport(
            new ClientKey("app", "User:bob", "10.0.0.5", "CLIENTS"),
            Optional.empty(),
            "10.0.0.1:9092",
            0,
            0,
            NOW_MS - 600_000,
            OptionalLong.empty(),
            true,
            Rates.NONE,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            List.of(),
            false);
    assertThat(findings("localhost:9092", gone)).containsExactly("NOTE ADVERTISED_ADDRESS");
    assertThat(findings("10.0.0.1:9092", gone)).isEmpty();
  }

  @Test
  void aShortElectionIsNoFinding() {
    assertThat(findings(refused("NOT_LEADER_OR_FOLLOWER", "", 2, 1))).isEmpty();
    assertThat(findings(refused("NOT_LEADER_OR_FOLLOWER", "", 20, 1)))
        .containsExactly("ERROR NO_LEADER");
  }

  @Test
  void anErrorOfANewerReleaseIsStillShown() {
    assertThat(findings(refused("NOT_INVENTED_YET", "", 1, 1)))
        .containsExactly("NOTE REQUEST_REFUSED");
  }

  @Test
  void theLargestPartOfTheTimeIsTheCause() {
    Map<RequestTimes, List<String>> expected =
        Map.of(
            QUICK,
            List.of(),
            new RequestTimes(1, NOW_MS, 300, 1, 1, 0, 0, 0),
            List.of(),
            new RequestTimes(50, NOW_MS, 300, 1, 1, 0, 0, 0),
            List.of("WARNING SLOW_PROCESSING"),
            new RequestTimes(50, NOW_MS, 1, 90, 20, 0, 0, 0),
            List.of("WARNING SLOW_DISK"),
            new RequestTimes(50, NOW_MS, 1, 20, 90, 0, 0, 0),
            List.of("WARNING SLOW_REPLICAS"),
            new RequestTimes(50, NOW_MS, 1, 1, 1, 0, 200, 0),
            List.of("WARNING SLOW_SENDING"));
    expected.forEach((times, causes) ->
        assertThat(findings(client("app", Optional.of(times), List.of()))).isEqualTo(causes));
  }

  @Test
  void aClientThatOnlyBootstrapsIsAProblemIfTheAddressesGiveAReason() {
    ClientReport idle = client("app", Optional.empty(), List.of());
    assertThat(findings("10.0.0.1:9092", idle)).isEmpty();
    assertThat(findings("broker-1:9092", idle)).containsExactly("NOTE ADVERTISED_ADDRESS");
    for (String address : List.of("localhost:9092", "[::1]:9092", "10.0.0.2:9092", "b:19092")) {
      assertThat(findings(address, idle)).as(address).containsExactly("WARNING ADVERTISED_ADDRESS");
    }
    ClientReport neighbour = client("other", Optional.of(QUICK), List.of());
    assertThat(findings("localhost:9092", idle, neighbour)).isEmpty();
  }
}
