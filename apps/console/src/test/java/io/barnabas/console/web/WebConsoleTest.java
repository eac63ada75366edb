package io.barnabas.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.AdminException;
import io.barnabas.api.login.Login;
import io.barnabas.api.login.SaslLogins;
import io.barnabas.console.ConsolePages;
import io.barnabas.console.access.AccessPolicy;
import io.barnabas.console.access.Cluster;
import io.barnabas.console.access.Peer;
import io.barnabas.console.access.Route;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.console.endpoint.Endpoint.Kind;
import io.barnabas.console.endpoint.Endpoint.NoInput;
import io.barnabas.net.http.HttpServer;
import io.barnabas.net.http.Reply;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Connection;
import io.barnabas.world.World;
import io.barnabas.world.simulated.RunEnd;
import io.barnabas.world.simulated.SimulatedWorld;
import io.barnabas.world.simulated.SimulationOptions;
import io.barnabas.world.simulated.fixtures.Page;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The API's frame, with endpoints that need no cluster. */
class WebConsoleTest {
  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 9404);
  private static final String HOST = "Host: console.example.org";
  private static final String CHANGE = "X-Barnabas-Request: 1";
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  record Echo(String name, OptionalLong offset, List<String> tag, boolean isExact) {}

  record Lines(int count, boolean fails) {}

  record Failure(String kind) {}

  record Choice(Optional<Kind> kind, List<Kind> kinds, List<Choice> more) {}

  static final class OpenCluster implements Cluster {
    @Override
    public OptionalInt nodeId() {
      return OptionalInt.of(1);
    }

    @Override
    public Optional<String> id() {
      return Optional.empty();
    }

    @Override
    public Optional<SaslLogins> authenticator() {
      return Optional.empty();
    }

    @Override
    public Route route(Optional<Login> login, Peer peer) {
      return Route.plaintext(ADDRESS, List.of(ADDRESS), peer);
    }
  }

  private static List<Endpoint<?, ?>> endpoints() {
    return List.of(
        Endpoint.state("/echo/{name}", "", Echo.class, Echo.class, (_, input) -> input),
        Endpoint.state("/choice", "", Choice.class, Choice.class, (_, input) -> input),
        Endpoint.post("/choice", "", Choice.class, Choice.class, (_, input) -> input),
        Endpoint.post("/echo/{name}", "", Echo.class, Echo.class, (_, input) -> input),
        Endpoint.state(
            "/fail/{kind}",
            "",
            Failure.class,
            NoInput.class,
            (_, input) -> {
              throw switch (input.kind()) {
                case "denied" -> new AdminException("No.", new TopicAuthorizationException("no"));
                case "refused" -> new AdminException("No.");
                default -> new IllegalStateException("a secret");
              };
            }),
        Endpoint.records(
            "/slow",
            "",
            NoInput.class,
            NoInput.class,
            (caller, input) -> {
              caller.world().threads().sleep(10 * SECOND_NANOS);
              return input;
            }),
        Endpoint.export(
            "/lines",
            "",
            Lines.class,
            Echo.class,
            (_, input, lines) -> {
              for (int i = 0; i < input.count(); i++) {
                lines.write(new Echo("\u009b😀", OptionalLong.of(i), List.of(), false));
              }
              if (input.fails()) {
                throw new AdminException("Gone.");
              }
            }));
  }

  private interface Body {
    void run(World world) throws Exception;
  }

  private static void run(Body body) {
    SimulatedWorld world = new SimulatedWorld(1, SimulationOptions.defaults());
    AccessPolicy policy =
        new AccessPolicy(Set.of("console.example.org"), EnumSet.allOf(Kind.class), false, false);
    RunEnd end =
        world.run(() -> {
          try (ConsolePages pages =
                  new ConsolePages(
                      () -> new WebConsole(world, new OpenCluster(), policy, endpoints()),
                      (_, reply) -> reply.sendText(Reply.OK, "alive"));
              HttpServer _ = new HttpServer(world, world.network().listen(ADDRESS), pages)) {
            body.run(world);
          }
        });
    assertThat(end).isEqualTo(RunEnd.FINISHED);
  }

  private static String raw(World world, String line, String body, String... headers)
      throws IOException {
    return Page.exchange(world, ADDRESS, Page.request(line, body, headers));
  }

  private static Page get(World world, String path) throws IOException {
    return Page.parse(raw(world, "GET /api/v1" + path, "", HOST));
  }

  private static Page post(World world, String body) throws IOException {
    return Page.parse(raw(world, "POST /api/v1/echo/a", body, HOST, CHANGE));
  }

  @Test
  void anyTextAndAnyLongSurviveThePathTheQueryAndTheBody() {
    run(world -> {
      Random random = new Random(1);
      for (int i = 0; i < 100; i++) {
        Echo echo =
            new Echo(
                text(random),
                OptionalLong.of(random.nextLong()),
                List.of(text(random), text(random)),
                random.nextBoolean());
        String path = "/echo/" + URLEncoder.encode(echo.name(), UTF_8).replace("+", "%20");
        String query =
            "?offset=%s&exact=%s&tag=%s&tag=%s"
                .formatted(
                    echo.offset().orElseThrow(),
                    echo.isExact(),
                    URLEncoder.encode(echo.tag().getFirst(), UTF_8),
                    URLEncoder.encode(echo.tag().getLast(), UTF_8));
        String got = get(world, path + query).body();
        assertThat(Json.read(got, Echo.class)).isEqualTo(echo);
        assertThat(got).contains("\"offset\":\"" + echo.offset().orElseThrow() + "\"");
        String body = got.replaceFirst("\"name\":\".*?\",\"offset\"", "\"offset\"");
        assertThat(Page.parse(raw(world, "POST /api/v1" + path, body, HOST, CHANGE)))
            .isEqualTo(new Page(200, got));
      }
    });
  }

  private static String text(Random random) {
    int[] letters = "a/?&=%+ #\"\\\n\0<é😀".codePoints().toArray();
    int[] chosen =
        random.ints(1 + random.nextInt(8), 0, letters.length).map(i -> letters[i]).toArray();
    return new String(chosen, 0, chosen.length);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "/echo/a?ofset=1           | 400 | It takes: offset, tag, exact.",
        "/echo/a?name=b            | 400 | does not take",
        "/echo/a?offset=x          | 400 | /offset",
        "/echo/a?offset=1&offset=2 | 400 | only once",
        "/echo/a?exact=yes         | 400 | true or false",
        "/echo/%zz                 | 400 | percent sign",
        "/lines                    | 400 | count",
        "/echo/                    | 404 | openapi.json",
        "/fail/denied              | 403 | TOPIC_AUTHORIZATION_FAILED",
        "/fail/refused             | 422 | No.",
        "/fail/defect              | 500 | The console has failed.",
        "/lines?count=0&fails      | 422 | Gone."
      })
  void aFailureIsJsonWithAFittingStatus(String path, int status, String text) {
    run(world -> {
      Page page = get(world, path);
      assertThat(page.status()).isEqualTo(status);
      assertThat(page.body()).startsWith("{\"error\":\"").contains(text).doesNotContain("secret");
    });
  }

  @Test
  void aBadBodyIsRefused() {
    run(world -> {
      for (String body : List.of("{", "[]", "{} {}", "{\"exakt\":true}", "{\"name\":\"b\"}")) {
        assertThat(post(world, body).status()).as(body).isEqualTo(400);
      }
      assertThat(post(world, " ".repeat(2 << 20) + "{}").status()).isEqualTo(413);
      assertThat(post(world, "{\"tag\":[" + "\"\",".repeat(200_000) + "\"\"]}").status())
          .isEqualTo(413);
      assertThat(raw(world, "GET /api/v1/echo/a", " ".repeat(5_000), HOST))
          .startsWith("HTTP/1.1 413");
      assertThat(raw(world, "GET /api/v1/echo/a?tag=" + "x".repeat(10_001), "", HOST))
          .startsWith("HTTP/1.1 413");
      assertThat(post(world, "{\"tag\":[\"" + "x".repeat(10_001) + "\"]}").status()).isEqualTo(413);
      assertThat(post(world, "{\"tag\":[\"x\"").status()).isEqualTo(400);
      assertThat(raw(world, "PUT /api/v1/echo/a", "", HOST, CHANGE)).startsWith("HTTP/1.1 405");
      assertThat(raw(world, "POST /api/v1/echo/a?exact", "", HOST, CHANGE))
          .startsWith("HTTP/1.1 400");
    });
  }

  @ParameterizedTest
  @CsvSource({
    "console.example.org:9404, Origin: http://console.example.org:9404, 200",
    "10.1.2.3, Accept: */*, 200",
    "[::1]:9404, Sec-Fetch-Site: same-origin, 200",
    "localhost, Sec-Fetch-Site: none, 200",
    "evil.example.org, Origin: http://evil.example.org, 421",
    "printer, Accept: */*, 421",
    "'', Accept: */*, 421",
    "localhost:9404, Origin: http://evil.example.org, 403",
    "localhost:9404, Origin: http://localhost:3000, 403",
    "localhost:9404, Origin: null, 403",
    "localhost:9404, Sec-Fetch-Site: same-site, 403",
    "localhost:9404, Sec-Fetch-Site: cross-site, 403"
  })
  void otherSitesCanNeitherReadNorChange(String host, String header, int status) {
    run(world -> {
      for (String line :
          List.of("GET /api/v1/echo/a", "POST /api/v1/echo/a", "GET /api/v1/session")) {
        assertThat(raw(world, line, "", "Host: " + host, header, CHANGE))
            .startsWith("HTTP/1.1 " + status)
            .contains("Cache-Control: no-store")
            .doesNotContain("Access-Control");
      }
      assertThat(raw(world, "GET /", "", "Host: " + host, "Accept: text/html"))
          .startsWith("HTTP/1.1 " + (status == 421 ? 421 : 200));
    });
  }

  @Test
  void aChangeNeedsTheHeader() {
    run(world ->
        assertThat(raw(world, "POST /api/v1/echo/a", "{}", HOST)).startsWith("HTTP/1.1 403"));
  }

  @Test
  void thePageAndItsLibrariesAreServedButNoOtherResource() {
    run(world -> {
      String page = raw(world, "GET /", "", HOST, "Accept: text/html");
      assertThat(page)
          .contains("default-src 'self';", "frame-ancestors 'none'", "nosniff")
          .as("addresses are relative, for a proxy with a prefix")
          .doesNotContain("=\"/");
      for (String file :
          List.of("main.js", "vendor/preact.js", "vendor/uplot.js", "vendor/uplot.css")) {
        String response = raw(world, "GET /static/" + file, "", HOST);
        assertThat(response).as(file).startsWith("HTTP/1.1 200");
        String tag =
            response.lines().filter(line -> line.startsWith("ETag")).findFirst().orElseThrow();
        assertThat(
                raw(world, "GET /static/" + file, "", HOST, tag.replace("ETag", "If-None-Match")))
            .startsWith("HTTP/1.1 304")
            .endsWith("\r\n\r\n");
      }
      for (String file :
          List.of("../page/main.js", "%2e%2e/page/main.js", "../Console.class", "core")) {
        assertThat(raw(world, "GET /static/" + file, "", HOST)).startsWith("HTTP/1.1 404");
      }
    });
  }

  @Test
  void anExportIsWholeOrVisiblyBroken() {
    run(world -> {
      assertThat(get(world, "/lines?count=5000").body().lines())
          .hasSize(5000)
          .allMatch(line -> line.startsWith("{\"name\":\"\\u009b😀\",\"offset\":"))
          .endsWith("{\"name\":\"\\u009b😀\",\"offset\":4999,\"tag\":[],\"exact\":false}");
      assertThat(raw(world, "GET /api/v1/lines?count=5000&fails", "", HOST))
          .startsWith("HTTP/1.1 200")
          .contains("Content-Disposition: attachment")
          .doesNotEndWith("0\r\n\r\n");
    });
  }

  @Test
  void constantsMayHaveAnyCaseAndOneValueStandsForAnArray() {
    run(world -> {
      assertThat(get(world, "/choice?kind=state&kinds=Records").body())
          .startsWith("{\"kind\":\"STATE\",\"kinds\":[\"RECORDS\"]");
      String body = "{'kind':null,'kinds':'state','more':{'kinds':['changes']}}";
      assertThat(
              raw(world, "POST /api/v1/choice", body.replace('\'', '"'), HOST, CHANGE)
                  .replace('"', '\''))
          .contains("{'kind':null,'kinds':['STATE'],'more':[{'kind':null,'kinds':['CHANGES']");
      assertThat(post(world, "{\"tag\":\"One\"}").body()).contains("\"tag\":[\"One\"]");
      assertThat(post(world, "{\"tag\":null}").body()).contains("\"tag\":[]");
      assertThat(get(world, "/choice?kind=stat").body()).contains("one of [STATE, RECORDS");
    });
  }

  @Test
  void aSlowReaderGivesUpTheExportWorkerAfterTenMinutes() {
    run(world -> {
      try (Connection slow = world.network().connect(ADDRESS, SECOND_NANOS)) {
        slow.write(UTF_8.encode(Page.request("GET /api/v1/lines?count=9999999", "", HOST)));
        readSlowly(world, slow, 9);
        assertThat(get(world, "/lines?count=1").body()).contains("The console is busy.");
        readSlowly(world, slow, 2);
        assertThat(get(world, "/lines?count=1").status()).isEqualTo(200);
      }
    });
  }

  /** Just fast enough for the limit on each write. */
  private static void readSlowly(World world, Connection connection, int minutes)
      throws IOException {
    for (int i = 0; i < minutes * 12; i++) {
      world.threads().sleep(5 * SECOND_NANOS);
      ByteBuffer part = ByteBuffer.allocate(32 << 10);
      while (part.hasRemaining()) {
        if (connection.read(part) < 0) {
          return;
        }
      }
    }
  }

  @Test
  void searchesAreBoundedAndHoldUpNeitherHealthChecksNorViews() {
    run(world -> {
      List<Connection> searches = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        searches.add(world.network().connect(ADDRESS, SECOND_NANOS));
        searches.getLast().write(UTF_8.encode("GET /api/v1/slow HTTP/1.1\r\n" + HOST + "\r\n\r\n"));
      }
      assertThat(Page.get(world, ADDRESS, "/live")).isEqualTo(new Page(200, "alive"));
      assertThat(get(world, "/echo/a").status()).isEqualTo(200);
      assertThat(post(world, "{}").status()).isEqualTo(200);
      assertThat(get(world, "/slow").body()).contains("The console is busy.");
      searches.forEach(Connection::close);
      world.threads().sleep(60 * SECOND_NANOS);
      assertThat(get(world, "/slow").status()).isEqualTo(200);
    });
  }
}
