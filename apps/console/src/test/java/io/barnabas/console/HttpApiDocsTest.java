package io.barnabas.console;

import static io.barnabas.console.ReferencePage.code;
import static io.barnabas.console.ReferencePage.inSources;

import io.barnabas.console.api.Endpoints;
import io.barnabas.console.endpoint.Endpoint;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The page has a row for each HTTP path. The console's endpoints declare their summaries. The other
 * paths are read from the sources, and are described in the page.
 */
class HttpApiDocsTest {
  private static final String CONSOLE = "apps/console/src/main/java/io/barnabas/console/";

  private final ReferencePage page;

  HttpApiDocsTest() throws IOException {
    page = new ReferencePage("http-api.md");
  }

  @Test
  void thePageDescribesEachPath() throws IOException {
    described(
        "Health checks and metrics",
        inSources(CONSOLE + "MonitoringPages.java", "case \"(/.*?)\""),
        path -> "GET " + path.group(1));
    page.table(
        "The console's API",
        Endpoints.all().stream()
            .sorted(Comparator.comparing(Endpoint::path))
            .map(each ->
                List.of(
                    code(each.method() + " /api/v1" + each.path()),
                    each.kind().name().toLowerCase(Locale.ROOT),
                    each.summary())));
    described(
        "Signing in to the console",
        inSources(CONSOLE + "web/SessionEndpoints.java", "Endpoint\\.(\\w+)\\("),
        it -> it.group(1).replace("state", "get").toUpperCase(Locale.ROOT) + " /api/v1/session");
    described(
        "The console of a development cluster",
        inSources(
            "apps/cli/src/main/java/io/barnabas/cli/dev",
            "Endpoint\\.state\\(\\s*\"(.*?)\"|fault\\(\\s*\"(\\w+)\""),
        it ->
            it.group(1) == null
                ? "POST /api/v1/dev/nodes/{id}/" + it.group(2)
                : "GET /api/v1" + it.group(1));
    described(
        "The schema registry",
        inSources(
            "broker/schemas/src/main/java/io/barnabas/schemas/rest/Routes.java",
            "route\\(\\s*\"([A-Z]+)\",\\s*([^,]+),"),
        it ->
            it.group(1)
                + " "
                + it.group(2)
                    .replace("VERSION", "/subjects/{subject}/versions/{version}")
                    .replaceAll("[\"+\\s]", ""));
    page.assertCurrent();
  }

  private void described(
      String heading, List<MatchResult> found, Function<MatchResult, String> request) {
    Stream<String> keys = found.stream().map(request).map(ReferencePage::code);
    page.table(heading, keys.map(key -> List.of(key, page.edited(heading, key, 1))));
  }
}
