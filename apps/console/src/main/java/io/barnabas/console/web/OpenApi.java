package io.barnabas.console.web;

import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.net.http.Reply;
import io.barnabas.reports.json.Json;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes endpoints in OpenAPI 3.1, from their declarations alone. */
final class OpenApi {
  private static final String ABOUT =
      "The JSON API of the web console. 64-bit numbers are strings, except in downloads.";

  private final Map<String, Object> components = new TreeMap<>();
  private final Schemas results = new Schemas(Schemas.Use.RESULT, components);
  private final Schemas lines = new Schemas(Schemas.Use.LINE, components);
  private final Schemas inputs = new Schemas(Schemas.Use.INPUT, components);

  private OpenApi() {}

  /** The document, as maps and lists. */
  static Map<String, Object> of(List<Endpoint<?, ?>> endpoints) {
    OpenApi api = new OpenApi();
    Map<String, Map<String, Object>> paths = new TreeMap<>();
    for (Endpoint<?, ?> each : endpoints) {
      String method = each.method().name().toLowerCase(Locale.ROOT);
      if (paths.computeIfAbsent(each.path(), _ -> new TreeMap<>()).put(method, api.operation(each))
          != null) {
        throw new IllegalArgumentException("two endpoints for " + method + " " + each.path());
      }
    }
    Map<String, Object> schemes =
        Schemas.object(
            "basic", Schemas.object("type", "http", "scheme", "basic"),
            "bearer", Schemas.object("type", "http", "scheme", "bearer"));
    return Schemas.object(
        "openapi", "3.1.0",
        "info", Schemas.object("title", "Barnabas", "version", "1", "description", ABOUT),
        // Relative to this document, so that it holds under a proxy's prefix.
        "servers", List.of(Map.of("url", ".")),
        "security", List.of(Map.of(), Map.of("basic", List.of()), Map.of("bearer", List.of())),
        "paths", paths,
        "components", Schemas.object("schemas", api.components, "securitySchemes", schemes));
  }

  private Map<String, Object> operation(Endpoint<?, ?> endpoint) {
    List<Object> parameters = new ArrayList<>();
    List<RecordComponent> inBody = new ArrayList<>();
    for (RecordComponent each : endpoint.input().getRecordComponents()) {
      String key = Json.keyOf(each);
      boolean isInPath = endpoint.path().contains("{" + key + "}");
      if (isInPath || !endpoint.hasBody()) {
        parameters.add(
            parameter(
                key,
                isInPath ? "path" : "query",
                isInPath || inputs.isRequired(each),
                inputs.of(each.getGenericType())));
      } else {
        inBody.add(each);
      }
    }
    if (endpoint.method() != Endpoint.Method.GET) {
      Object one = Schemas.object("type", "string", "default", "1");
      parameters.add(parameter(WebConsole.CHANGE_HEADER, "header", true, one));
    }
    Map<String, Object> operation = new LinkedHashMap<>();
    operation.put("operationId", id(endpoint));
    operation.put("summary", endpoint.summary());
    operation.put("tags", List.of(endpoint.kind().name().toLowerCase(Locale.ROOT)));
    operation.put("parameters", parameters);
    if (!inBody.isEmpty()) {
      operation.put("requestBody", content("The input.", Reply.JSON, inputs.ofComponents(inBody)));
    }
    Object success =
        endpoint.action() instanceof Endpoint.Exporter
            ? content("One object on each line.", Call.JSON_LINES, lines.of(endpoint.result()))
            : content("The result.", Reply.JSON, results.of(endpoint.result()));
    Object failure = content("An error.", Reply.JSON, results.of(ErrorResponse.class));
    operation.put("responses", Schemas.object("200", success, "default", failure));
    return operation;
  }

  /**
   * Derives an endpoint's OpenAPI operationId from its method and path, such as getTopicsByTopic.
   */
  private static String id(Endpoint<?, ?> endpoint) {
    return endpoint.method().name().toLowerCase(Locale.ROOT)
        + List.of(endpoint.path().replace("{", "by/").split("\\W+", -1)).stream()
            .filter(word -> !word.isEmpty())
            .map(word -> Character.toUpperCase(word.charAt(0)) + word.substring(1))
            .collect(Collectors.joining());
  }

  private static Object parameter(String name, String place, boolean isRequired, Object schema) {
    return Schemas.object("name", name, "in", place, "required", isRequired, "schema", schema);
  }

  private static Object content(String description, String type, Object schema) {
    return Schemas.object(
        "description", description, "content", Map.of(type, Map.of("schema", schema)));
  }
}
