package io.barnabas.admin.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.reports.clients.ClientKey;
import io.barnabas.reports.clients.ClientReport;
import io.barnabas.reports.clients.Rates;
import io.barnabas.reports.clients.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnClientsTest {
  @ParameterizedTest
  @CsvSource({
    "membership, false, false, true",
    "barnabas-forward-slow-2, false, false, true",
    "membership-127.0.0.1:9093, false, false, true",
    "barnabas-balancer-2-kafka1.example.com:9092, false, false, true",
    "barnabas-cli, true, false, true",
    "barnabas-apply-17-1799099347000, true, false, true",
    "barnabas-console@10.0.0.8, true, true, true",
    "membership-service, true, false, false",
    "membership-service, false, false, false",
    "membership, true, false, false",
    "barnabas-importer, true, false, false",
    "barnabas-importer, false, true, false",
    "barnabas-cli, true, true, false",
    "barnabas-console@shop, true, false, false"
  })
  void aClientMustBothHaveTheNameAndBehaveSo(
      String id, boolean namesLibrary, boolean isRefused, boolean isOwn) {
    Refusal tooLarge =
        new Refusal(
            "Produce",
            "MESSAGE_TOO_LARGE",
            Optional.empty(),
            OptionalInt.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.empty(),
            1,
            0,
            0);
    ClientReport client =
        new ClientReport(
            new ClientKey(id, "User:bob", "10.0.0.5", "CLIENTS"),
            Optional.of("apache-kafka-java 4.4.0").filter(_ -> namesLibrary),
            "10.0.0.1:9092",
            1,
            0,
            0,
            OptionalLong.empty(),
            false,
            Rates.NONE,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            isRefused ? List.of(tooLarge) : List.of(),
            List.of(),
            false);
    assertThat(OwnClients.includes(client)).isEqualTo(isOwn);
  }
}
