package io.barnabas.schemas.outside;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.api.AccessChecks;
import io.barnabas.net.Access;
import io.barnabas.reports.json.InvalidJsonException;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.schemas.SchemaRequest;
import io.barnabas.schemas.rest.SubjectAcls;
import io.barnabas.schemas.state.Subject;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Authorizes one user's request and passes it to the external schema registry. The path and body
 * that are sent are rebuilt from the checked values, so that the registry cannot interpret them
 * differently.
 */
record OutsideCall(
    Sender client, KnownReferences known, KafkaPrincipal user, Access access, long deadlineNanos) {
  private static final int DENIED = 403;
  private static final int NOT_ALLOWED = 405;
  private static final int INVALID = 422;

  private static final String VERSIONS = "(/versions(?:/latest|/[0-9]{1,10})?)";
  private static final String FLAG = "(\\?(?:deleted|verbose|defaultToGlobal)=true)?";
  private static final Pattern OF_SUBJECT =
      Pattern.compile(
          "(GET /subjects|GET /config|POST /compatibility/subjects)/([^/?]+)"
              + VERSIONS
              + "?"
              + FLAG);
  private static final Pattern SUBJECTS =
      Pattern.compile("GET /subjects\\?offset=([0-9]{1,9})&limit=([0-9]{1,9})");
  private static final Pattern OF_ID =
      Pattern.compile("GET (/schemas/ids/[0-9]{1,10})(?:\\?subject=([^&]+))?");
  private static final Pattern OF_GUID = Pattern.compile("GET /schemas/guids/([0-9a-f-]{36})");

  /**
   * Sends an HTTP request to the external registry and returns the body of a successful response.
   * An empty request body means GET. See {@link OutsideClient#send}.
   */
  @FunctionalInterface
  interface Sender {
    String send(String path, String body, long deadlineNanos);
  }

  private record Names(List<String> body) {}

  private record Use(String subject) {}

  private record Uses(List<Use> body) {}

  private record Id(Optional<String> context, int id) {}

  private record Ids(List<Id> body) {}

  private record Reference(String name, String subject, int version) {}

  private record Referring(Optional<String> subject, List<Reference> references) {}

  private record Trial(
      String schema, @Json.OmitEmpty Optional<String> schemaType, List<Reference> references) {}

  /**
   * Checks the user's ACLs, passes the request to the external registry, and returns the body of
   * the response.
   *
   * @throws Refusal if the request is not allowed or fails
   */
  String respond(SchemaRequest request) {
    String line = request.method() + " " + request.path();
    if (line.equals("GET /config")) {
      requireAnyTopic();
      return get("/config");
    }
    return match(SUBJECTS, line)
        .map(it -> subjects(Integer.parseInt(it.group(1)), Integer.parseInt(it.group(2))))
        .or(() -> match(OF_SUBJECT, line).map(it -> serveSubjectRequest(it, request.body())))
        .or(() ->
            match(OF_ID, line)
                .map(it -> fetchSchemaById(it.group(1), Optional.ofNullable(it.group(2)))))
        .or(() ->
            match(OF_GUID, line)
                .map(
                    _ -> fetchSchemaIfReadable(request.path(), () -> versionPaths(request.path()))))
        .orElseThrow(() ->
            new Refusal(
                NOT_ALLOWED,
                "The node only reads the registry of schema.registry.url. Use that registry's"
                    + " own API."));
  }

  private static Optional<Matcher> match(Pattern pattern, String line) {
    return Optional.of(pattern.matcher(line)).filter(Matcher::matches);
  }

  /**
   * Returns one page of the subjects that the user may see, as JSON. Paging is done locally,
   * because not all registries support an offset, and theirs would count hidden subjects too.
   */
  private String subjects(int offset, int limit) {
    if (!mayDescribeAnyTopic()) {
      return "[]";
    }
    return Json.of(
        read("/subjects", Names.class).body().stream()
            .filter(this::mayReadSubject)
            .sorted()
            .skip(offset)
            .limit(limit)
            .toList());
  }

  private String serveSubjectRequest(Matcher parts, String body) {
    String[] start = parts.group(1).split(" ", 2);
    String subject = decoded(parts.group(2));
    String versions = Objects.requireNonNullElse(parts.group(3), "");
    String path =
        start[1]
            + "/"
            + encoded(subject)
            + versions
            + Objects.requireNonNullElse(parts.group(4), "");
    if (start[1].equals("/subjects") && versions.startsWith("/versions/")) {
      String version = versions.substring("/versions/".length());
      String readable =
          known
              .referrer(user, subject, version)
              .filter(this::mayReadSubject)
              .filter(_ -> !new SubjectAcls(access).denies(subject))
              .orElse(subject);
      requireReadableSubject(readable);
      return rememberReferences(get(path), subject, readable);
    }
    requireReadableSubject(subject);
    return start[0].equals("GET") ? get(path) : send(path, checkedCompatibilityBody(body));
  }

  /**
   * Records that the user may read the schema's references, and returns the schema's JSON
   * unchanged.
   *
   * @param subject gives the context of the references, unless the JSON names another subject
   * @param readable the subject whose ACL allowed the user to read the schema
   */
  private String rememberReferences(String schema, String subject, String readable) {
    if (!access.equals(Access.UNLIMITED)) {
      Referring referring = parse(schema, Referring.class);
      String context = Subject.of(referring.subject().orElse(subject)).context();
      for (Reference each : referring.references()) {
        known.add(user, Subject.in(context, each.subject()).qualified(), each.version(), readable);
      }
    }
    return schema;
  }

  private static String encoded(String subject) {
    return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
  }

  /**
   * URL-decodes a subject name. Refuses names with "." or ".." as a path segment, because a proxy
   * in front of the registry may resolve them, even if they are escaped.
   */
  private static String decoded(String segment) {
    try {
      String subject = URLDecoder.decode(segment.replace("+", "%2B"), UTF_8);
      if (Arrays.stream(subject.split("[/\\\\;]", -1)).noneMatch(it -> it.matches("\\.\\.?"))) {
        return subject;
      }
    } catch (IllegalArgumentException e) {
      throw new Refusal(INVALID, "In an address, write a percent sign as %25.");
    }
    throw new Refusal(INVALID, "This subject cannot be part of an address.");
  }

  /**
   * Parses and rebuilds the body of a compatibility check. The user must be allowed to read each
   * referenced subject, because the check's messages quote the references.
   */
  private String checkedCompatibilityBody(String body) {
    try {
      Trial trial = Json.read(body, Trial.class);
      trial.references().forEach(each -> requireReadableSubject(each.subject()));
      return Json.of(trial);
    } catch (InvalidJsonException e) {
      throw new Refusal(INVALID, "The body is invalid. " + e.getMessage());
    }
  }

  /**
   * Fetches a schema by its ID if the user may read it. The subject parameter selects the context,
   * so it is also used to find the subjects whose ACLs are checked.
   */
  private String fetchSchemaById(String path, Optional<String> subject) {
    Optional<String> parameter = subject.map(it -> "subject=" + encoded(decoded(it)));
    return fetchSchemaIfReadable(
        path + parameter.map(it -> "?" + it).orElse(""),
        () -> List.of(versionsPath(path, parameter)));
  }

  private static String versionsPath(String idPath, Optional<String> parameter) {
    return idPath + "/versions?deleted=true" + parameter.map(it -> "&" + it).orElse("");
  }

  private List<String> versionPaths(String guidPath) {
    return read(guidPath + "/ids", Ids.class).body().stream()
        .map(id ->
            versionsPath(
                "/schemas/ids/" + id.id(),
                id.context()
                    .filter(context -> !context.equals(Subject.DEFAULT_CONTEXT))
                    .map(context -> "subject=" + encoded(new Subject(context, "").qualified()))))
        .toList();
  }

  /**
   * Fetches a schema by ID or GUID, if the user may read at least one subject that uses it.
   *
   * @param versionPaths the registry paths that list the subject versions with this schema
   */
  private String fetchSchemaIfReadable(String path, Supplier<List<String>> versionPaths) {
    if (access.equals(Access.UNLIMITED)) {
      return get(path);
    }
    requireAnyTopic();
    String readable =
        versionPaths.get().stream()
            .flatMap(each -> read(each, Uses.class).body().stream())
            .map(Use::subject)
            .filter(this::mayReadSubject)
            .findFirst()
            .orElseThrow(() ->
                new Refusal(
                    DENIED,
                    "This schema needs an ACL that allows DESCRIBE on the topic of one of its"
                        + " subjects."));
    return rememberReferences(get(path), readable, readable);
  }

  /**
   * Returns the topic whose ACLs govern the subject. Returns empty if the name denotes a whole
   * context, or is a wildcard for all contexts.
   */
  private static Optional<String> topicOf(String subject) {
    String name = Subject.of(subject).name();
    return name.isEmpty() || name.startsWith(":")
        ? Optional.empty()
        : Optional.of(SubjectAcls.topicOf(subject));
  }

  private boolean mayReadSubject(String subject) {
    return access.equals(Access.UNLIMITED)
        || topicOf(subject).filter(topic -> AccessChecks.showsTopic(access, topic)).isPresent();
  }

  private void requireReadableSubject(String subject) {
    if (access.equals(Access.UNLIMITED)) {
      return;
    }
    String topic =
        topicOf(subject)
            .orElseThrow(() -> new Refusal(DENIED, "The ACLs cover only single subjects."));
    if (!access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic)) {
      throw new Refusal(
          DENIED,
          "This request for the subject '%s' needs an ACL that allows DESCRIBE on the topic '%s'."
              .formatted(subject, topic));
    }
  }

  private String get(String path) {
    return send(path, "");
  }

  /**
   * Sends a request to the external registry. The message of a server error contains the registry's
   * address, so it is replaced unless the user has DESCRIBE on the cluster.
   */
  private String send(String path, String body) {
    try {
      return client.send(path, body, deadlineNanos);
    } catch (Refusal e) {
      int status = e.response().status();
      if (status < 500 || AccessChecks.showsCluster(access)) {
        throw e;
      }
      throw new Refusal(
          status,
          "The node cannot use the registry of schema.registry.url. The reason needs DESCRIBE"
              + " on the cluster.");
    }
  }

  /**
   * Returns whether the user may describe at least one topic. Each of the operations that are
   * tested implies DESCRIBE.
   */
  private boolean mayDescribeAnyTopic() {
    return Stream.of(
            AclOperation.DESCRIBE,
            AclOperation.READ,
            AclOperation.WRITE,
            AclOperation.DELETE,
            AclOperation.ALTER)
        .anyMatch(operation -> access.allowsOnAnyResource(operation, ResourceType.TOPIC));
  }

  /**
   * Refuses a user that may describe no topic. Such a user can read no schema, and must not be able
   * to make the node send requests.
   */
  private void requireAnyTopic() {
    if (!mayDescribeAnyTopic()) {
      throw new Refusal(DENIED, "This request needs an ACL that allows DESCRIBE on a topic.");
    }
  }

  /**
   * Fetches a path from the external registry, and parses the JSON response into the component
   * {@code body} of the given record type.
   */
  private <T> T read(String path, Class<T> type) {
    return parse("{\"body\":" + get(path) + "}", type);
  }

  private static <T> T parse(String json, Class<T> type) {
    try {
      return Json.read(json, type);
    } catch (InvalidJsonException e) {
      throw new Refusal(
          502, "The server of schema.registry.url does not respond as a schema registry.");
    }
  }
}
