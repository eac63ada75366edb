package io.barnabas.admin.schemas;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.InvalidArgumentException;
import io.barnabas.admin.client.Reports;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.SchemaType;
import io.barnabas.reports.json.Json;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads and changes subjects. Not thread-safe. Each method throws an {@link AdminException} with
 * the registry's own sentence if it is refused.
 */
public final class Subjects {
  /**
   * The page size for listing subjects, chosen so that a page of the longest names fits into a
   * response.
   */
  private static final int NAMES_PER_REQUEST = 2_000;

  /**
   * The maximum number of unsupported records that are requested, chosen so that they fit into a
   * response even with the longest keys.
   */
  private static final int MAX_UNSUPPORTED_RECORDS = 100;

  /** A stored schema that is served as text, but cannot be compared, and decodes no record. */
  public record Unparsable(int id, String subject, int version, String reason) {
    public String sentences() {
      return "Version %s of %s, with the ID %s, cannot be parsed. %s"
          .formatted(version, subject, id, reason);
    }
  }

  /**
   * The result of a compatibility check of a schema against a subject.
   *
   * @param hasVersions whether there was anything to compare with
   * @param problems each names the rule, the field and the remedy
   */
  public record Verdict(
      boolean isCompatible, boolean hasVersions, String level, List<String> problems) {}

  private record Names(List<String> body) {}

  private record Numbers(List<Integer> body) {}

  private record Text(TextFields body) {}

  private record TextFields(
      Optional<String> subject,
      String schema,
      Optional<SchemaType> schemaType,
      List<SchemaText.Reference> references) {}

  private record Version(VersionFields body) {}

  private record VersionFields(
      Optional<String> subject,
      int version,
      int id,
      String schema,
      Optional<SchemaType> schemaType,
      List<SchemaText.Reference> references,
      Optional<Json.Raw> metadata,
      Optional<Json.Raw> ruleSet) {}

  private record Config(ConfigFields body) {}

  private record ConfigFields(String compatibilityLevel) {}

  private record Fields(Map<String, Json.Raw> body) {}

  private record Mode(ModeFields body) {}

  private record ModeFields(String mode) {}

  private record Check(CheckFields body) {}

  private record CheckFields(boolean is_compatible, List<String> messages) {}

  private record Unsupported(UnsupportedRecords body) {}

  private record Scan(ScanFields body) {}

  private record ScanFields(List<Unparsable> schemas, OptionalInt next) {}

  private record Discarded(UnsupportedRecords.Entry body) {}

  private record Ignored() {}

  private final RegistryClient client;

  /**
   * Creates a registry client that sends its requests with the user's credentials. The caller
   * closes {@code reports}.
   */
  public Subjects(Reports reports) {
    client = new RegistryClient(reports);
  }

  private static String path(String subject) {
    if (subject.isEmpty()) {
      throw new InvalidArgumentException("The subject must not be empty.");
    }
    return "/subjects/" + RegistryClient.escaped(subject);
  }

  /** Passes the subjects that the user may see, in the order of their names. */
  void forEachName(Consumer<String> action) {
    List<String> names;
    int offset = 0;
    do {
      String page = "/subjects?offset=%s&limit=%s".formatted(offset, NAMES_PER_REQUEST);
      names = client.get(page, Names.class).body();
      names.forEach(action);
      offset += names.size();
    } while (names.size() == NAMES_PER_REQUEST);
  }

  /** The subjects that the user may see; empty if the cluster has no registry. */
  public Optional<List<String>> namesIfAny() {
    List<String> names = new ArrayList<>();
    try {
      forEachName(names::add);
      return Optional.of(names);
    } catch (AdminException e) {
      if (RegistryClient.isRegistryAbsent(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** The failure of a request that needs a registry, in a cluster that has none. */
  public static AdminException noRegistry() {
    return RegistryClient.noRegistryException();
  }

  /** Returns the version of a subject that has this schema, if there is one. */
  public Optional<SubjectVersion> find(String subject, SchemaText schema) {
    return unlessMissing(() ->
        versionOf(subject, client.send("POST", path(subject), Json.of(schema), Version.class)));
  }

  /** Returns the IDs of the schemas that refer to a version. */
  public List<Integer> idsReferringTo(String subject, int version) {
    String path = "%s/versions/%s/referencedby".formatted(path(subject), version);
    return client.get(path, Numbers.class).body();
  }

  /** Returns the subject's version numbers in ascending order, without the deleted ones. */
  public List<Integer> versions(String subject) {
    return client.get(path(subject) + "/versions", Numbers.class).body().stream().sorted().toList();
  }

  /** Reads a version of a subject, or the latest if no number is given. */
  public SubjectVersion version(String subject, OptionalInt number) {
    return read(subject, number.isPresent() ? Integer.toString(number.getAsInt()) : "latest");
  }

  /** Returns the latest version of a subject, or empty if it has none. */
  public Optional<SubjectVersion> latest(String subject) {
    return unlessMissing(() -> version(subject, OptionalInt.empty()));
  }

  private static <T> Optional<T> unlessMissing(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (AdminException e) {
      if (RegistryClient.isMissing(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private SubjectVersion read(String subject, String which) {
    return versionOf(subject, client.get(path(subject) + "/versions/" + which, Version.class));
  }

  private static SubjectVersion versionOf(String asked, Version response) {
    VersionFields fields = response.body();
    String subject = fields.subject().orElse(asked);
    return new SubjectVersion(
        subject,
        fields.version(),
        fields.id(),
        fields.schemaType().orElse(SchemaType.AVRO),
        SchemaContext.ofSubject(subject).qualified(fields.references()),
        fields.schema(),
        new DataContract(fields.metadata(), fields.ruleSet()));
  }

  /** The schema that has an ID in a context; in the default one if none is given. */
  public SchemaText byId(int id, Optional<SchemaContext> context) {
    return readSchema(new SchemaId.Numeric(id), context.map(SchemaContext::prefix));
  }

  /**
   * The schema that a record names. Contexts may use the same ID for different schemas. Unless one
   * is given, the registry chooses the context in which the record's subject has the ID.
   */
  SchemaText schemaOfRecord(SchemaId id, String subject, Optional<SchemaContext> context) {
    try {
      return readSchema(id, Optional.of(context.map(SchemaContext::prefix).orElse(subject)));
    } catch (AdminException e) {
      // Some outside registries require that the subject has the ID, though producers may name
      // their subjects in other ways. Nodes of earlier releases do not pass a subject on.
      if (context.isEmpty()
          && id instanceof SchemaId.Numeric
          && (RegistryClient.isMissing(e) || RegistryClient.isNotForwarded(e))) {
        return readSchema(id, Optional.empty());
      }
      throw e;
    }
  }

  private SchemaText readSchema(SchemaId id, Optional<String> subject) {
    String path =
        switch (id) {
          case SchemaId.Numeric(int number) ->
              "/schemas/ids/"
                  + number
                  + subject.map(it -> "?subject=" + RegistryClient.escaped(it)).orElse("");
          case SchemaId.Guid(UUID guid) -> "/schemas/guids/" + guid;
        };
    TextFields found = client.get(path, Text.class).body();
    Optional<String> owner =
        found.subject().or(() -> subject.filter(_ -> id instanceof SchemaId.Numeric));
    return new SchemaText(
        found.schema(),
        found.schemaType(),
        SchemaContext.ofSubject(owner.orElse("")).qualified(found.references()));
  }

  /**
   * The texts of a schema's references and of theirs, each after those that it uses.
   *
   * @throws InvalidSchemaException if they are too many or too large
   */
  public List<Referenced> referencesOf(SchemaText schema) {
    List<Referenced> found = new ArrayList<>();
    collectReferences(schema, new HashSet<>(), found);
    return found;
  }

  private void collectReferences(SchemaText schema, Set<String> names, List<Referenced> found) {
    for (SchemaText.Reference each : schema.references()) {
      if (names.add(each.name())) {
        SchemaText used = read(each.subject(), each.version() + "?deleted=true").text();
        // The reference counts toward the limits before its own are read, so that a long chain
        // fails early.
        Referenced referenced = new Referenced(each.name(), used.schema());
        int place = found.size();
        found.add(referenced);
        SchemaLimits.check("", found);
        collectReferences(used, names, found);
        found.add(found.remove(place));
      }
    }
  }

  /** The compatibility level in effect for a subject, or the default of all. */
  public String compatibilityLevel(Optional<String> subject) {
    try {
      String query = subject.isPresent() ? "?defaultToGlobal=true" : "";
      return client.get(configPath(subject) + query, Config.class).body().compatibilityLevel();
    } catch (AdminException e) {
      // Older registries ignore the parameter.
      if (subject.isPresent() && RegistryClient.isMissing(e)) {
        return compatibilityLevel(Optional.empty());
      }
      throw e;
    }
  }

  public void setCompatibilityLevel(Optional<String> subject, String level) {
    var _ =
        client.send(
            "PUT", configPath(subject), Json.of(Map.of("compatibility", level)), Ignored.class);
  }

  /** The prefixes of the contexts other than the default one, such as {@code :.eu:}. */
  public List<String> otherContexts() {
    return client.get("/contexts", Names.class).body().stream()
        .filter(name -> !name.equals("."))
        .map(name -> new SchemaContext(name).prefix())
        .toList();
  }

  /**
   * Returns the fields of the own config of a subject, a context or the registry as JSON texts. Its
   * own mode is among them, under the name {@code mode}.
   */
  public SortedMap<String, String> ownSettings(Optional<String> subject) {
    SortedMap<String, String> settings = new TreeMap<>();
    String path = configPath(subject);
    unlessMissing(() -> client.get(path, Fields.class))
        .ifPresent(it -> it.body().forEach((name, value) -> settings.put(name, value.text())));
    unlessMissing(() -> client.get(path.replaceFirst("/config", "/mode"), Mode.class))
        .ifPresent(it -> settings.put("mode", Json.of(it.body().mode())));
    return settings;
  }

  private static String configPath(Optional<String> subject) {
    return subject.map(it -> path(it).replaceFirst("/subjects", "/config")).orElse("/config");
  }

  /** Whether the subject's level would let this schema be registered. Changes nothing. */
  public Verdict checkCompatibility(String subject, SchemaText schema) {
    String path = "/compatibility" + path(subject) + "/versions";
    Check check;
    try {
      check = client.send("POST", path + "?verbose=true", Json.of(schema), Check.class);
    } catch (AdminException e) {
      if (!RegistryClient.isMissing(e)) {
        throw e;
      }
      // Older registries need a version.
      check = client.send("POST", path + "/latest?verbose=true", Json.of(schema), Check.class);
    }
    Optional<String> compared = latestInOwnContext(subject).map(SubjectVersion::subject);
    return new Verdict(
        check.body().is_compatible(),
        compared.isPresent(),
        compatibilityLevel(compared.or(() -> Optional.of(subject))),
        check.body().messages());
  }

  /**
   * The latest version of the subject itself, or of the target of its alias. For a subject without
   * versions, {@link #latest} would also look in other contexts.
   */
  public Optional<SubjectVersion> latestInOwnContext(String subject) {
    return unlessMissing(() -> versions(subject)).flatMap(_ -> latest(subject));
  }

  /**
   * Registers a schema under a subject. Returns the new version, or the existing one that already
   * has this schema.
   */
  public SubjectVersion register(String subject, SchemaText schema, boolean normalizes) {
    String query = "?normalize=" + normalizes;
    String body = Json.of(schema);
    var _ = client.send("POST", path(subject) + "/versions" + query, body, Ignored.class);
    return versionOf(subject, client.send("POST", path(subject) + query, body, Version.class));
  }

  /**
   * Deletes a version, or all of a subject. Returns their numbers.
   *
   * @param isPermanent whether to remove versions that are deleted already, with their schemas
   */
  public List<Integer> delete(String subject, OptionalInt version, boolean isPermanent) {
    if (version.orElse(1) < 1) {
      throw new InvalidArgumentException("Name the version to delete by its number, from 1.");
    }
    // A deletion is sent only once, so this finds a broker that responds.
    var _ = compatibilityLevel(Optional.empty());
    String query = "?permanent=" + isPermanent;
    if (version.isEmpty()) {
      return client.send("DELETE", path(subject) + query, "", Numbers.class).body();
    }
    String path = path(subject) + "/versions/" + version.getAsInt() + query;
    var _ = client.send("DELETE", path, "", Ignored.class);
    return List.of(version.getAsInt());
  }

  /**
   * Returns the records of {@code _schemas} that the built-in registry does not serve in full.
   *
   * @return empty if the cluster has no built-in registry, or one of an earlier release
   */
  public Optional<UnsupportedRecords> unsupported() {
    try {
      return unlessMissing(() ->
          client.get("/unsupported?limit=" + MAX_UNSUPPORTED_RECORDS, Unsupported.class).body());
    } catch (AdminException e) {
      if (RegistryClient.isRegistryAbsent(e) || RegistryClient.isNotForwarded(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Returns the stored schemas that the built-in registry cannot parse. It has the registry parse
   * all schemas that the user may see, which takes a while.
   */
  public List<Unparsable> unparsable() {
    List<Unparsable> all = new ArrayList<>();
    for (OptionalInt from = OptionalInt.of(0); from.isPresent(); ) {
      ScanFields part =
          client.get("/unsupported/schemas?from=" + from.getAsInt(), Scan.class).body();
      all.addAll(part.schemas());
      from = part.next();
    }
    return all;
  }

  /** Deletes an unsupported record that is skipped, or accepts one that is served in part. */
  public UnsupportedRecords.Entry discardUnsupportedRecord(long offset) {
    return client.send("DELETE", "/unsupported/" + offset, "", Discarded.class).body();
  }
}
