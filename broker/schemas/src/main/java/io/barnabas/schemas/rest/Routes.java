package io.barnabas.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.formats.schema.SchemaType;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.schemas.state.Registry;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The table of the API's endpoints. */
public final class Routes {
  private static final String VERSION = "/subjects/{subject}/versions/{version}";

  private static final List<Route> ALL =
      List.of(
          route("GET", "/", _ -> Outcome.of(Map.of())),
          route("GET", "/v1/metadata/id", ServerMetadata::id),
          route("GET", "/v1/metadata/version", _ -> ServerMetadata.version()),
          route("GET", "/contexts", Contexts::list),
          route("DELETE", "/contexts/{context}", Contexts::delete),
          route("GET", "/unsupported", Unsupported::list),
          route("GET", "/unsupported/schemas", Unsupported::scan),
          route("DELETE", "/unsupported/{offset}", Unsupported::discard),
          route("GET", "/schemas", SchemaReads::schemas),
          route("GET", "/schemas/types", _ -> Outcome.of(List.of(SchemaType.values()))),
          route("GET", "/schemas/ids/{id}", IdReads::byId),
          route("GET", "/schemas/ids/{id}/schema", IdReads::textById),
          route("GET", "/schemas/ids/{id}/subjects", IdReads::subjectsOfId),
          route("GET", "/schemas/ids/{id}/versions", IdReads::versionsOfId),
          route("GET", "/schemas/guids/{guid}", IdReads::byGuid),
          route("GET", "/schemas/guids/{guid}/ids", IdReads::idsOfGuid),
          route("GET", "/subjects", SchemaReads::subjects),
          route("POST", "/subjects/{subject}", Lookups::bySchema),
          route("GET", "/subjects/{subject}/metadata", Lookups::byMetadata),
          route("DELETE", "/subjects/{subject}", Deletion::deleteSubject),
          route("GET", "/subjects/{subject}/versions", SchemaReads::versions),
          route("POST", "/subjects/{subject}/versions", Registration::register),
          route("GET", VERSION, SchemaReads::version),
          route("DELETE", VERSION, Deletion::deleteVersion),
          route("GET", VERSION + "/schema", SchemaReads::textOfVersion),
          route("GET", VERSION + "/referencedby", SchemaReads::referrers),
          route(
              "POST",
              "/compatibility/subjects/{subject}/versions",
              Compatibility::testCompatibility),
          route("POST", "/compatibility" + VERSION, Compatibility::testCompatibility),
          route("GET", "/config", Configs::get),
          route("PUT", "/config", Configs::put),
          route("DELETE", "/config", Configs::delete),
          route("GET", "/config/{subject}", Configs::get),
          route("PUT", "/config/{subject}", Configs::put),
          route("DELETE", "/config/{subject}", Configs::delete),
          route("GET", "/mode", Modes::get),
          route("PUT", "/mode", Modes::put),
          route("DELETE", "/mode", Modes::delete),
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
   * Routes a request to its endpoint, or throws a {@link RestException}. An unknown path gets 404
   * even while the registry is unavailable, because only that status makes serializers stop calling
   * /associations.
   */
  public static Target find(RestRequest request) {
    String[] parts = request.http().path().split("\\?", 2);
    // In a path, a plus sign stands for itself.
    List<String> whole =
        segments(parts[0]).stream().map(each -> decoded(each.replace("+", "%2B"))).toList();
    boolean namesContext = whole.size() >= 2 && whole.getFirst().equals("contexts");
    Optional<String> context =
        namesContext ? Optional.of(contextIn(whole.get(1))) : Optional.empty();
    boolean isOfContext = whole.size() == 2 && request.http().method().equals("DELETE");
    List<String> path = namesContext && !isOfContext ? whole.subList(2, whole.size()) : whole;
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
        context,
        path,
        route.variables(path),
        parameters(parts.length == 2 ? parts[1] : ""));
  }

  /**
   * Returns the canonical context name, such as ".eu", for a path segment, which may be written as
   * "eu", ".eu" or ":.eu:".
   */
  private static String contextIn(String segment) {
    String name = segment.replaceAll("^:|:$", "");
    if (segment.isEmpty() || name.contains(":")) {
      throw ErrorCode.BAD_REQUEST.because("A context's name must not be empty, or have a colon.");
    }
    return name.startsWith(".") ? name : "." + name;
  }

  /**
   * If the request's subject is an alias, returns the same request for the alias's target;
   * otherwise returns it unchanged. The leader receives the rewritten request and follows no
   * aliases, so it changes the subject whose ACLs were checked.
   */
  public static Target followingAlias(Target target, Registry registry) {
    if (!target.variables().containsKey("subject")
        || List.of("config", "mode").contains(target.path().getFirst())) {
      return target;
    }
    String named = target.subject().qualified();
    String actual = registry.followingAlias(named);
    if (actual.equals(named)) {
      return target;
    }
    List<String> path = new ArrayList<>(target.path());
    path.set(path.indexOf("subjects") + 1, actual);
    SchemaRequest sent = target.request().http();
    String address =
        path.stream()
                .map(each -> URLEncoder.encode(each, UTF_8).replace("+", "%20"))
                .collect(Collectors.joining("/", "/", ""))
            + (sent.path().contains("?") ? sent.path().substring(sent.path().indexOf('?')) : "");
    return find(
        new RestRequest(
            new SchemaRequest(sent.method(), address, sent.body()),
            target.request().takesNewFields()));
  }

  static RestException noSuchPath() {
    return ErrorCode.NO_SUCH_PATH.because("HTTP 404 Not Found");
  }

  /**
   * Splits a URL path into segments. Leading slashes and one trailing slash are ignored, because
   * clients add them; any other extra slash yields an empty segment.
   */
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

  private static Map<String, List<String>> parameters(String query) {
    Map<String, List<String>> parameters = new HashMap<>();
    for (String pair : query.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      parameters
          .computeIfAbsent(decoded(parts[0]), _ -> new ArrayList<>())
          .add(parts.length == 2 ? decoded(parts[1]) : "");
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
