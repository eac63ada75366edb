package io.barnabas.console.web;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.net.http.RequestHead;
import java.net.URLDecoder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the endpoint of a request. A fixed segment of a path goes before a variable one. */
record Router(List<Endpoint<?, ?>> endpoints) {
  static final String ROOT = "/api/v1";

  /**
   * An endpoint that fits a request.
   *
   * @param variables the decoded segments of the path, by the names that the endpoint gives them
   */
  record Match(Endpoint<?, ?> endpoint, Map<String, String> variables) {}

  Match find(RequestHead head) {
    List<String> segments = List.of(head.path().split("/", -1));
    List<Match> matches =
        endpoints.stream().flatMap(each -> match(each, segments).stream()).toList();
    if (matches.isEmpty()) {
      throw new ApiException(
          Code.NOT_FOUND, "There is no such endpoint. See %s/openapi.json.".formatted(ROOT));
    }
    String method = head.isGetOrHead() ? "GET" : head.method();
    return matches.stream()
        .filter(each -> each.endpoint().method().name().equals(method))
        .min(Comparator.comparingInt(each -> each.variables().size()))
        .orElseThrow(() ->
            new ApiException(
                Code.METHOD_NOT_ALLOWED,
                matches.stream()
                    .map(each -> each.endpoint().method().name())
                    .distinct()
                    .collect(Collectors.joining(" and ", "This path takes only ", "."))));
  }

  private static Optional<Match> match(Endpoint<?, ?> endpoint, List<String> segments) {
    List<String> pattern = List.of((ROOT + endpoint.path()).split("/", -1));
    if (pattern.size() != segments.size()) {
      return Optional.empty();
    }
    Map<String, String> variables = new HashMap<>();
    for (int i = 0; i < pattern.size(); i++) {
      String wanted = pattern.get(i);
      String given = segments.get(i);
      if (wanted.startsWith("{") && !given.isEmpty()) {
        variables.put(wanted.substring(1, wanted.length() - 1), decoded(given.replace("+", "%2B")));
      } else if (!wanted.equals(given)) {
        return Optional.empty();
      }
    }
    return Optional.of(new Match(endpoint, variables));
  }

  /** Decodes a part of a query. Bytes beyond ASCII may also come without escapes, as from curl. */
  static String decoded(String text) {
    try {
      return URLDecoder.decode(new String(text.getBytes(ISO_8859_1), UTF_8), UTF_8);
    } catch (IllegalArgumentException e) {
      throw new ApiException(Code.BAD_REQUEST, "In an address, write a percent sign as %25.");
    }
  }
}
