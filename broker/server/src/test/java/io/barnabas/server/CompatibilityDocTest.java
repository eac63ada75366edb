package io.barnabas.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.api.simulated.TestClient;
import io.barnabas.settings.NodeSettings;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** The page about compatibility must match the versions that a node advertises. */
class CompatibilityDocTest {
  /** With {@code -Ddocs.rewrite=true} the page is rewritten and the test passes. */
  private static final boolean REWRITE = Boolean.getBoolean("docs.rewrite");

  private static final Path PAGE = Path.of("../../docs/reference/compatibility.md");

  @Test
  void thePageIsTrue() throws Exception {
    String page = page(advertised());
    if (REWRITE) {
      Files.createDirectories(PAGE.getParent());
      Files.writeString(PAGE, page);
    }
    assertThat(PAGE)
        .as("run this test with -Ddocs.rewrite=true to rewrite it")
        .content()
        .isEqualTo(page);
  }

  private static ApiVersionCollection advertised() throws Exception {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    NodeSettings settings = NodeCatalog.SETTINGS.parse(Map.of("log.dirs", "/data"));
    return world.call(() -> {
      // As the command does, which has a page for clients' metrics.
      NodeWatch watch = new NodeWatch();
      watch.receiveClientMetrics((client, metrics, isWanted, forNanos) -> {});
      try (Node node = Node.start(world, settings, watch);
          TestClient client = TestClient.connect(world, node.addresses().getFirst())) {
        ApiVersionsRequestData request =
            new ApiVersionsRequestData()
                .setClientSoftwareName("test")
                .setClientSoftwareVersion("1");
        return client
            .call(ApiKeys.API_VERSIONS, 4, request, ApiVersionsResponseData.class)
            .apiKeys();
      }
    });
  }

  private static String page(ApiVersionCollection advertised) {
    StringBuilder page = new StringBuilder();
    page.append(
        """
        # Compatibility

        This page lists the APIs of the Kafka protocol that a Barnabas node serves, and their
        versions. Barnabas implements the protocol of Apache Kafka 4.4.0.

        Each row is one API. The column "Barnabas" has the lowest and the highest version that a
        node advertises to its clients. The last column has the versions that a broker of Apache
        Kafka 4.4.0 advertises. A client chooses the highest version that both sides support, so you
        do not configure versions yourself.

        Each API has a handler class in a module under `broker/` in the source code. The comment at
        the top of that class says what each version of the API changed, and where the responses of
        Barnabas differ from those of Kafka.

        <!-- CompatibilityDocTest writes this page from the response of a running node. -->

        | Key | API | Barnabas | Apache Kafka 4.4.0 |
        | --: | --- | --- | --- |
        """);
    Arrays.stream(ApiKeys.values())
        .sorted((a, b) -> Short.compare(a.id, b.id))
        .forEach(api -> row(page, api, Optional.ofNullable(advertised.find(api.id))));
    return page.toString();
  }

  private static void row(StringBuilder page, ApiKeys api, Optional<ApiVersion> ours) {
    Optional<ApiVersion> kafkas =
        api.inScope(ListenerType.BROKER)
            ? api.toApiVersionForApiResponse(false, ListenerType.BROKER)
            : Optional.empty();
    if (ours.isPresent() || kafkas.isPresent()) {
      page.append(
          "| %s | %s | %s | %s |\n".formatted(api.id, api.name, range(ours), range(kafkas)));
    }
  }

  private static String range(Optional<ApiVersion> version) {
    return version.map(v -> v.minVersion() + "–" + v.maxVersion()).orElse("not served");
  }
}
