package io.barnabas.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.admin.records.ScanPage;
import io.barnabas.reports.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A script's view of the API for records and changes.
 *
 * @param user of a {@link SecuredNode}; empty for none
 */
record RecordsApi(HttpClient http, String console, String user) {
  private static final int MAX_PAGES = 2_000;

  RecordsApi as(String other) {
    return new RecordsApi(http, console, other);
  }

  /** Sends a request whose body, unless it is empty, is JSON. */
  HttpResponse<String> send(String method, String path, Object body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(console + "/api/v1/" + path))
            .header("X-Barnabas-Request", "1")
            .header("Content-Type", "application/json")
            .method(
                method, HttpRequest.BodyPublishers.ofString(body.equals("") ? "" : Json.of(body)));
    if (!user.isEmpty()) {
      byte[] login = (user + ":" + SecuredNode.PASSWORD).getBytes(UTF_8);
      request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  /** The body of a response that must have this status. */
  String expect(int status, String method, String path, Object body) throws Exception {
    HttpResponse<String> response = send(method, path, body);
    assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(status);
    return response.body();
  }

  <T> T get(String path, Class<T> result) throws Exception {
    return Json.read(expect(200, "GET", path, ""), result);
  }

  <T> T post(String path, Object body, Class<T> result) throws Exception {
    return Json.read(expect(200, "POST", path, body), result);
  }

  ScanPage search(String topic, Map<String, ?> request) throws Exception {
    return post("topics/" + topic + "/records/search", request, ScanPage.class);
  }

  ScanPage next(String topic, Map<String, ?> request, ScanPage last) throws Exception {
    Map<String, Object> continued = new HashMap<>(request);
    continued.put("cursor", last.cursor().orElseThrow());
    return search(topic, continued);
  }

  /** All pages from this one to the end. */
  List<ScanPage> pagesFrom(String topic, Map<String, ?> request, ScanPage first) throws Exception {
    List<ScanPage> pages = new ArrayList<>(List.of(first));
    while (pages.getLast().stop() != ScanPage.Stop.END) {
      assertThat(pages.size()).as("pages up to %s", pages.getLast()).isLessThan(MAX_PAGES);
      pages.add(next(topic, request, pages.getLast()));
    }
    return pages;
  }

  List<ScanPage> pages(String topic, Map<String, ?> request) throws Exception {
    return pagesFrom(topic, request, search(topic, request));
  }
}
