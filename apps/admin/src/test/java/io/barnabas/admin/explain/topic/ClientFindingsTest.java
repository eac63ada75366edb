package io.barnabas.admin.explain.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.client.Responses;
import io.barnabas.admin.explain.Finding;
import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.ClientsReport;
import io.barnabas.reports.clients.Rates;
import io.barnabas.reports.clients.Refusal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which refused writes are a problem of the clients in the explanation of the cluster. */
class ClientFindingsTest {
  private static final long NOW_MS = 10_000_000;

  private static Refusal refusal(String error, int ageSeconds) {
    return refusal(error, ageSeconds, Optional.empty());
  }

  private static Refusal refusal(String error, int ageSeconds, Optional<String> message) {
    long lastMs = NOW_MS - ageSeconds * 1_000L;
    return new Refusal(
        "Produce",
        error,
        Optional.of(Refusal.Resource.topic("orders")),
        OptionalInt.of(0),
        OptionalLong.empty(),
        message,
        Optional.empty(),
        1,
        lastMs,
        lastMs);
  }

  private static List<Finding> findings(Refusal... refusals) {
    ClientReport client =
        new ClientReport(
            new ClientKey("app", "User:bob", "10.0.0.5", "CLIENTS"),
            Optional.empty(),
            "10.0.0.1:9092",
            1,
            0,
            NOW_MS,
            OptionalLong.empty(),
            false,
            Rates.NONE,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            List.of(refusals),
            List.of(),
            false);
    ClientsReport report =
        new ClientsReport(NOW_MS, List.of(client), List.of(), Map.of(), false, 0, 0);
    return ClientFindings.refusedWritesOfCluster(
        new Responses<>(new TreeMap<>(Map.of(1, report)), List.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "MESSAGE_TOO_LARGE, 1, true",
    "MESSAGE_TOO_LARGE, 30, false",
    "TOPIC_AUTHORIZATION_FAILED, 1, true",
    "CORRUPT_MESSAGE, 1, true",
    "NOT_ENOUGH_REPLICAS, 1, false",
    "REQUEST_TIMED_OUT, 1, false",
    Refusal.ONLY_COUNTED + ", 1, false"
  })
  void onlyAClientsOwnRecentFailureIsAProblem(String error, int ageSeconds, boolean isProblem) {
    assertThat(findings(refusal(error, ageSeconds)))
        .extracting(Finding::isProblem)
        .containsExactly(isProblem);
  }

  @Test
  void aRegistryThatDoesNotRespondIsAProblem() {
    Optional<String> message = Optional.of(Refusal.SCHEMA_CHECK + "the registry cannot tell now.");
    assertThat(findings(refusal("NOT_ENOUGH_REPLICAS", 1, message)))
        .singleElement()
        .matches(Finding::isProblem);
  }

  @Test
  void laterNotesDoNotCrowdOutAProblem() {
    assertThat(
            findings(
                refusal("NOT_ENOUGH_REPLICAS", 1),
                refusal("REQUEST_TIMED_OUT", 2),
                refusal(Refusal.ONLY_COUNTED, 3),
                refusal("MESSAGE_TOO_LARGE", 4)))
        .filteredOn(Finding::isProblem)
        .singleElement()
        .matches(it -> it.what().contains("MESSAGE_TOO_LARGE"));
  }
}
