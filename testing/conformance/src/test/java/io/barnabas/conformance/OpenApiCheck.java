package io.barnabas.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/** Compares responses with an OpenAPI description. A key that it does not describe is a fault. */
final class OpenApiCheck {
  private final Map<?, ?> document;

  OpenApiCheck(String json) {
    document = parse(json);
  }

  private static Map<?, ?> parse(String json) {
    try {
      return JsonUtil.parseJson(json);
    } catch (JoseException e) {
      throw new AssertionError("not a JSON object: " + json, e);
    }
  }

  /** The object at the end of these keys. */
  static Map<?, ?> at(Object object, String... keys) {
    Map<?, ?> found = (Map<?, ?>) object;
    for (String key : keys) {
      found = (Map<?, ?>) Objects.requireNonNull(found.get(key), key);
    }
    return found;
  }

  /** The operations by path and method. */
  Map<?, ?> paths() {
    return at(document, "paths");
  }

  void check(String method, String target, HttpResponse<String> response) {
    String verb = method.toLowerCase(Locale.ROOT);
    Optional<String> path =
        paths().keySet().stream()
            .map(String::valueOf)
            .filter(each -> target.matches(each.replaceAll("\\{\\w+}", "[^/?]+") + "(\\?.*)?"))
            .filter(each -> at(paths(), each).containsKey(verb))
            .min(Comparator.comparing(each -> each.contains("{")));
    if (path.isEmpty()) {
      assertThat(response.statusCode()).as("%s is not described", target).isIn(404, 405);
      return;
    }
    String type = response.headers().firstValue("Content-Type").orElseThrow();
    String outcome = response.statusCode() == 200 ? "200" : "default";
    Map<?, ?> schema =
        at(paths(), path.get(), verb, "responses", outcome, "content", type, "schema");
    for (String line : response.body().lines().toList()) {
      assertThat(faults(schema, line)).as("%s %s: %s", method, target, line).isEmpty();
    }
  }

  List<String> faults(Map<?, ?> schema, String json) {
    return faults(schema, parse(json), "");
  }

  private List<String> faults(Map<?, ?> schema, @Nullable Object value, String place) {
    if (schema.get("$ref") instanceof String reference) {
      return faults(at(document, reference.substring(2).split("/", -1)), value, place);
    }
    if (schema.get("anyOf") instanceof List<?> choices) {
      List<List<String>> all =
          choices.stream().map(each -> faults(at(each), value, place)).toList();
      return all.contains(List.<String>of()) ? List.of() : all.getFirst();
    }
    String type = String.valueOf(schema.get("type"));
    List<String> faults = new ArrayList<>();
    if (type.equals("object") && value instanceof Map<?, ?> object) {
      faults.addAll(ofObject(schema, object, place));
    } else if (type.equals("array") && value instanceof List<?> list) {
      list.forEach(each -> faults.addAll(faults(at(schema, "items"), each, place + "[]")));
    } else if (!schema.isEmpty() && !isScalar(schema, type, value)) {
      faults.add("%s is %s, not %s".formatted(place, value, schema));
    }
    return faults;
  }

  private static boolean isScalar(Map<?, ?> schema, String type, @Nullable Object value) {
    return switch (value) {
      case null -> type.equals("null");
      case Boolean _ -> type.equals("boolean");
      case Long _ -> type.equals("integer") || type.equals("number");
      case Double _ -> type.equals("number");
      case String text ->
          type.equals("string")
              && (!(schema.get("pattern") instanceof String pattern) || text.matches(pattern))
              && (!(schema.get("enum") instanceof List<?> names) || names.contains(text));
      default -> false;
    };
  }

  private List<String> ofObject(Map<?, ?> schema, Map<?, ?> object, String place) {
    List<String> faults = new ArrayList<>();
    if (schema.get("required") instanceof List<?> required) {
      required.stream()
          .filter(key -> !object.containsKey(key))
          .forEach(key -> faults.add(place + " lacks " + key));
    }
    object.forEach((key, value) -> {
      Object described =
          schema.get("properties") instanceof Map<?, ?> known && known.containsKey(key)
              ? known.get(key)
              : schema.get("additionalProperties");
      faults.addAll(
          described == null
              ? List.of(place + " has the unknown key " + key)
              : faults(at(described), value, place + "/" + key));
    });
    return faults;
  }
}
