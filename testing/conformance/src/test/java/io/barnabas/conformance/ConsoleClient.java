package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;

/**
 * A plain HTTP client of a console's API. It checks each response against that console's OpenAPI
 * description.
 *
 * @param url of the console, with a slash at its end
 * @param headers of each request
 */
record ConsoleClient(HttpClient http, String url, OpenApiCheck api, Map<String, String> headers) {
  /**
   * A response.
   *
   * @param cookie the one that it sets, with its attributes; empty if it sets none
   */
  record Response(int status, String body, String cookie) {
    /** The body of a response that must be a success. */
    String ok() {
      assertThat(status).as(body).isEqualTo(200);
      return body;
    }

    String text(String key) throws JoseException {
      return String.valueOf(Objects.requireNonNull(JsonUtil.parseJson(ok()).get(key), body));
    }
  }

  static ConsoleClient of(String url) throws Exception {
    return of(HttpClient.newBuilder(), url);
  }

  static ConsoleClient of(HttpClient.Builder builder, String url) throws Exception {
    HttpClient http = builder.version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest request = HttpRequest.newBuilder(URI.create(url + "api/v1/openapi.json")).build();
    HttpResponse<String> description = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(description.statusCode()).as(description.body()).isEqualTo(200);
    return new ConsoleClient(
        http, url, new OpenApiCheck(description.body()), Map.of("X-Barnabas-Request", "1"));
  }

  ConsoleClient with(String header, String value) {
    Map<String, String> all = new HashMap<>(headers);
    all.put(header, value);
    return new ConsoleClient(http, url, api, Map.copyOf(all));
  }

  /** As a script would. */
  ConsoleClient as(String user, String password) {
    byte[] pair = (user + ":" + password).getBytes(UTF_8);
    return with("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
  }

  /** As a browser would after this sign-in. */
  ConsoleClient after(Response signIn) {
    assertThat(signIn.ok()).contains("\"changes\":true");
    return with("Cookie", signIn.cookie().substring(0, signIn.cookie().indexOf(';')));
  }

  Response get(String path) throws IOException, InterruptedException {
    return send("GET", path, "");
  }

  /** The body may have single quotes in place of double ones. */
  Response post(String path, String body) throws IOException, InterruptedException {
    return send("POST", path, body.replace('\'', '"'));
  }

  Response send(String method, String path, String body) throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + "api/v1" + path))
            .timeout(Duration.ofMinutes(2))
            .method(method, BodyPublishers.ofString(body));
    headers.forEach(request::header);
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    api.check(method, path, response);
    return new Response(
        response.statusCode(),
        response.body(),
        response.headers().firstValue("Set-Cookie").orElse(""));
  }
}
