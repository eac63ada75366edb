package io.barnabas.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.formats.schema.SchemaType;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The table of the API's endpoints. */
public final class Routes {
  private static final String VERSION = "/subjects/{subject}/versions/{version}";

  private static final List<Route> ALL =
      List.of(
          route("GET", "/", _ -> Outcome.of(Map.of())),
          route("GET", "/contexts", _ -> Outcome.of(List.of("."))),
          route("GET", "/schemas", SchemaReads::schemas),
          route("GET", "/schemas/types", _ -> Outcome.of(List.of(SchemaType.values()))),
          route("GET", "/schemas/ids/{id}", SchemaReads::byId),
          route("GET", "/schemas/ids/{id}/schema", SchemaReads::textById),
          route("GET", "/schemas/ids/{usedId}/subjects", SchemaReads::subjectsOfId),
          route("GET", "/schemas/ids/{usedId}/versions", SchemaReads::versionsOfId),
          route("GET", "/schemas/guids/{guid}", SchemaReads::byGuid),
          route("GET", "/subjects", SchemaReads::subjects),
          route("POST", "/subjects/{subject}", Registration::lookUp),
          route("DELETE", "/subjects/{subject}", Deletion::ofSubject),
          route("GET", "/subjects/{subject}/versions", SchemaReads::versions),
          route("POST", "/subjects/{subject}/versions", Registration::register),
          route("GET", VERSION, SchemaReads::version),
          route("DELETE", VERSION, Deletion::ofVersion),
          route("GET", VERSION + "/schema", SchemaReads::textOfVersion),
          route("GET", VERSION + "/referencedby", SchemaReads::referrers),
          route("POST", "/compatibility/subjects/{subject}/versions", Registration::tryOut),
          route("POST", "/compatibility" + VERSION, Registration::tryOut),
          route("GET", "/config", Configs::get),
          route("PUT", "/config", Configs::put),
          route("DELETE", "/config", Configs::delete),
          route("GET", "/config/{subject}", Configs::get),
          route("PUT", "/config/{subject}", Configs::put),
          route("DELETE", "/config/{subject}", Configs::delete),
          route("GET", "/mode", Modes::get),
          route("PUT", "/mode", Modes::put),
          route("GET", "/mode/{subject}", Modes::get),
          route("PUT", "/mode/{subject}", Modes::put),
          route("DELETE", "/mode/{subject}", Modes::delete));

  private record Route(String method, List<String> pattern, Function<RestCall, Outcome> endpoint) {
    boolean matches(List<String> path) {
      return path.size() == pattern.size()
          && IntStream.range(0, path.size())
              .allMatch(i -> isVariable(i) || pattern.get(i).equals(path.get(i)));
    }

    private boolean isVariable(int i) {
      return pattern.get(i).startsWith("{");
    }

    Map<String, String> variables(List<String> path) {
      Map<String, String> variables = new HashMap<>();
      for (int i = 0; i < path.size(); i++) {
        if (isVariable(i)) {
          variables.put(pattern.get(i).substring(1, pattern.get(i).length() - 1), path.get(i));
        }
      }
      return variables;
    }
  }

  private Routes() {}

  private static Route route(String method, String pattern, Function<RestCall, Outcome> endpoint) {
    return new Route(method, segments(pattern), endpoint);
  }

  /**
   * Finds a request's endpoint. An unknown path gets 404 even while the registry is unavailable,
   * because only that makes serializers give up on /associations.
   */
  public static Target find(RestRequest request) {
    String[] parts = request.http().path().split("\\?", 2);
    // In a path, a plus sign stands for itself.
    List<String> path =
        segments(parts[0]).stream().map(each -> decoded(each.replace("+", "%2B"))).toList();
    List<Route> matching = ALL.stream().filter(each -> each.matches(path)).toList();
    if (matching.isEmpty()) {
      throw noSuchPath();
    }
    Route route =
        matching.stream()
            .filter(each -> each.method().equals(request.http().method()))
            .findFirst()
            .orElseThrow(() ->
                ErrorCode.METHOD_NOT_ALLOWED.because(
                    "This path takes only %s.",
                    matching.stream().map(Route::method).collect(Collectors.joining(", "))));
    return new Target(
        request,
        route.endpoint(),
        route.variables(path),
        parameters(parts.length == 2 ? parts[1] : ""));
  }

  static RestException noSuchPath() {
    return ErrorCode.NO_SUCH_PATH.because("HTTP 404 Not Found");
  }

  /** Clients add slashes at the beginning and at the end. One in between makes an empty segment. */
  private static List<String> segments(String path) {
    List<String> all = List.of(path.split("/", -1));
    int from = 0;
    int to = all.size();
    while (from < to && all.get(from).isEmpty()) {
      from++;
    }
    // A second slash is an empty subject, which must not be taken for all subjects.
    if (from < to && all.get(to - 1).isEmpty()) {
      to--;
    }
    return all.subList(from, to);
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new HashMap<>();
    for (String pair : query.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      parameters.putIfAbsent(decoded(parts[0]), parts.length == 2 ? decoded(parts[1]) : "");
    }
    return parameters;
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, UTF_8);
    } catch (IllegalArgumentException _) {
      throw ErrorCode.BAD_REQUEST.because("In an address, write a percent sign as %%25.");
    }
  }
}
