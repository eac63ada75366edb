package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.declared.Declaration.Reference;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.Subject;
import io.barnabas.admin.schemas.SchemaDiff;
import io.barnabas.admin.schemas.SchemaText;
import io.barnabas.admin.schemas.SubjectVersion;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.formats.Schemas;
import io.barnabas.formats.schema.Direction;
import io.barnabas.formats.schema.Incompatibility;
import io.barnabas.formats.schema.Referenced;
import io.barnabas.formats.schema.Schema;
import io.barnabas.formats.schema.SchemaLimits;
import io.barnabas.formats.schema.SchemaType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Plans new versions and compatibility levels. A subject is planned after those that it uses. */
final class SchemaPlanner {
  /**
   * A schema that the plan registers.
   *
   * @param version the number that it is expected to get
   * @param used the texts of its direct and indirect references
   */
  private record Pending(int version, String text, List<Referenced> used) {}

  private final Draft draft;
  private final Subjects registry;
  private final Map<String, Subject> declared = new LinkedHashMap<>();
  private final Set<String> planned = new HashSet<>();
  private final Set<String> beingPlanned = new HashSet<>();
  private final Map<String, Pending> pending = new HashMap<>();

  /** The versions that have the declared schemas, by subject. A registration adds its own. */
  private final Map<String, Integer> registered = new HashMap<>();

  SchemaPlanner(Draft draft) {
    this.draft = draft;
    registry = new Subjects(draft.reports());
    draft.declaration().subjects().forEach(subject -> declared.put(subject.name(), subject));
  }

  void plan() {
    if (draft.declaration().owned().containsKey(Section.SCHEMAS)) {
      draft.check(draft.declaration().place().childOrSelf("schemas"), this::planAll);
    }
  }

  private void planAll() {
    Optional<List<String>> existing = registry.namesIfAny();
    if (existing.isEmpty() && declared.isEmpty()) {
      return;
    }
    Set<String> names = Set.copyOf(existing.orElseThrow(Subjects::noRegistry));
    draft.reportUndeclared(Section.SCHEMAS, names, declared.keySet());
    declared.values().stream().filter(it -> !it.isAbsent()).forEach(this::planOnce);
    new SubjectDeletions(draft, registry)
        .plan(declared.values().stream().filter(Subject::isAbsent).toList());
  }

  private void planOnce(Subject subject) {
    if (planned.add(subject.name())) {
      beingPlanned.add(subject.name());
      draft.check(subject.place(), () -> plan(subject));
      beingPlanned.remove(subject.name());
    }
  }

  private void plan(Subject subject) {
    String name = subject.name();
    Optional<String> newLevel = Optional.empty();
    if (subject.compatibility().isPresent()) {
      String before = registry.compatibilityLevel(Optional.of(name));
      String after = subject.compatibility().get();
      if (!before.equals(after)) {
        newLevel = Optional.of(after);
        draft.add(
            Change.of(
                Action.SET_COMPATIBILITY,
                name,
                List.of(Change.difference("compatibility", before, after))),
            () -> registry.setCompatibilityLevel(Optional.of(name), after));
      }
    }
    if (subject.schema().isPresent()) {
      subject.references().forEach(this::planTarget);
      planSchema(subject, newLevel);
    }
  }

  private void planTarget(Reference reference) {
    Subject target = declared.get(reference.subject());
    if (target == null) {
      return;
    } else if (target.isAbsent()) {
      throw new AdminException("It refers to %s, which is absent.".formatted(target.name()));
    } else if (reference.version().isPresent()
        && reference.version().get() <= latestNumber(target.name())) {
      return;
    } else if (beingPlanned.contains(target.name())
        || beingPlanned.size() > SchemaLimits.MAX_REFERENCES) {
      throw new AdminException("Its references form a cycle, or too long a chain.");
    }
    planOnce(target);
  }

  private int latestNumber(String subject) {
    return registry.latestInOwnContext(subject).map(SubjectVersion::version).orElse(0);
  }

  private void planSchema(Subject subject, Optional<String> newLevel) {
    String name = subject.name();
    Optional<SubjectVersion> latest = registry.latestInOwnContext(name);
    SchemaType type =
        subject
            .type()
            .or(() -> latest.map(SubjectVersion::type))
            .orElseThrow(() -> new AdminException("Add type: avro, protobuf or json."));
    List<Reference> waiting = subject.references().stream().filter(this::isPending).toList();
    SchemaText schema = textOf(subject, type, waiting);
    if (waiting.isEmpty() && latest.isPresent() && recordIfRegistered(name, schema, latest.get())) {
      return;
    }
    List<Referenced> used = referencedTexts(schema, waiting);
    // The registry can check only against the level and the references that it has already.
    List<String> problems =
        waiting.isEmpty() && newLevel.isEmpty()
            ? problemsInRegistry(name, schema)
            : problemsUnder(
                newLevel.orElseGet(() -> registry.compatibilityLevel(Optional.of(name))),
                schema,
                used,
                latest);
    int version = latest.map(SubjectVersion::version).orElse(0) + 1;
    pending.put(name, new Pending(version, schema.schema(), used));
    if (!problems.isEmpty()) {
      throw new AdminException("The schema cannot be registered. " + String.join(" ", problems));
    }
    draft.add(
        Change.of(Action.REGISTER_SCHEMA, name, describe(schema, latest, waiting)),
        schema,
        () ->
            registered.put(
                name, registry.register(name, textOf(subject, type, List.of()), false).version()));
  }

  private boolean isPending(Reference reference) {
    Pending target = pending.get(reference.subject());
    return target != null && reference.version().orElse(target.version()) == target.version();
  }

  /** The declared schema with the version of each reference, except for those left out. */
  private SchemaText textOf(Subject subject, SchemaType type, List<Reference> leftOut) {
    List<SchemaText.Reference> references = new ArrayList<>();
    for (Reference each : subject.references()) {
      if (!leftOut.contains(each)) {
        int version =
            each.version()
                .or(() -> Optional.ofNullable(registered.get(each.subject())))
                .orElseGet(() -> registry.version(each.subject(), OptionalInt.empty()).version());
        references.add(new SchemaText.Reference(each.name(), each.subject(), version));
      }
    }
    return new SchemaText(subject.schema().orElseThrow(), Optional.of(type), references);
  }

  /** Returns whether a version of the subject has the schema, and records its number if so. */
  private boolean recordIfRegistered(String name, SchemaText schema, SubjectVersion latest) {
    // An exported schema needs no lookup, which the registry refuses for very large ones.
    boolean isLatest =
        schema.type() == latest.type()
            && schema.references().equals(latest.references())
            && schema.schema().strip().equals(latest.text().indented().strip());
    Optional<SubjectVersion> found = isLatest ? Optional.of(latest) : registry.find(name, schema);
    found.ifPresent(it -> registered.put(name, it.version()));
    if (found.isPresent() && found.get().version() != latest.version()) {
      draft.warn(
          "The file has version %s of %s, but version %s stays the latest."
              .formatted(found.get().version(), name, latest.version()));
    }
    return found.isPresent();
  }

  private List<Referenced> referencedTexts(SchemaText schema, List<Reference> waiting) {
    Map<String, Referenced> byName = new LinkedHashMap<>();
    registry.referencesOf(schema).forEach(each -> byName.put(each.name(), each));
    for (Reference reference : waiting) {
      Pending target = Objects.requireNonNull(pending.get(reference.subject()));
      target.used().forEach(each -> byName.putIfAbsent(each.name(), each));
      byName.putIfAbsent(reference.name(), new Referenced(reference.name(), target.text()));
    }
    return List.copyOf(byName.values());
  }

  private List<String> problemsInRegistry(String name, SchemaText schema) {
    Subjects.Verdict verdict = registry.checkCompatibility(name, schema);
    if (verdict.isCompatible()) {
      return List.of();
    }
    return verdict.problems().isEmpty()
        ? List.of("It is not compatible under the level %s.".formatted(verdict.level()))
        : verdict.problems();
  }

  /** Compares the schema with the earlier versions, by the code that the registry uses. */
  private List<String> problemsUnder(
      String level, SchemaText schema, List<Referenced> used, Optional<SubjectVersion> latest) {
    Schema added =
        Schemas.parse(schema.type(), schema.schema(), used, () -> latest.map(this::parse));
    if (latest.isEmpty() || level.equals("NONE")) {
      return List.of();
    }
    String subject = latest.get().subject();
    for (int version :
        level.endsWith("_TRANSITIVE")
            ? registry.versions(subject).reversed()
            : List.of(latest.get().version())) {
      Schema earlier = parse(registry.version(subject, OptionalInt.of(version)));
      List<Incompatibility> problems = new ArrayList<>();
      if (!level.startsWith("FORWARD")) {
        problems.addAll(added.problemsReading(earlier, Direction.BACKWARD));
      }
      if (!level.startsWith("BACKWARD")) {
        problems.addAll(earlier.problemsReading(added, Direction.FORWARD));
      }
      if (!problems.isEmpty()) {
        return problems.stream()
            .map(it -> "Against version %s: %s".formatted(version, it.message()))
            .toList();
      }
    }
    return List.of();
  }

  private Schema parse(SubjectVersion stored) {
    return Schemas.parseStored(
        stored.type(), stored.schema(), registry.referencesOf(stored.text()));
  }

  private static List<String> describe(
      SchemaText schema, Optional<SubjectVersion> latest, List<Reference> waiting) {
    List<String> lines = new ArrayList<>();
    if (latest.isEmpty()) {
      lines.add("type: " + schema.type());
    } else {
      SubjectVersion old = latest.get();
      lines.add("after version %s:".formatted(old.version()));
      for (SchemaDiff.Line line : SchemaDiff.of(old.text(), schema)) {
        switch (line.kind()) {
          case ADDED -> lines.add("+ " + line.text());
          case REMOVED -> lines.add("- " + line.text());
          case SAME, SKIPPED -> {}
        }
      }
    }
    waiting.forEach(it -> lines.add("refers to the new version of " + it.subject()));
    return lines;
  }
}
