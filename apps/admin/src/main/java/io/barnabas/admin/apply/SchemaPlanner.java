package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.apply.SubjectDeletions.Wanted;
import io.barnabas.admin.declared.Declaration.Reference;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Declaration.Subject;
import io.barnabas.admin.declared.Declaration.Text;
import io.barnabas.admin.schemas.SchemaDiff;
import io.barnabas.admin.schemas.SchemaText;
import io.barnabas.admin.schemas.SubjectVersion;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.units.Amounts;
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

  /**
   * A schema in the files.
   *
   * @param earlier its number in the subject's list of earlier versions; empty for the current one
   */
  private record Slot(String subject, Optional<Integer> earlier) {
    static Slot current(String subject) {
      return new Slot(subject, Optional.empty());
    }
  }

  private final Draft draft;
  private final Subjects registry;
  private final Map<String, Subject> declared = new LinkedHashMap<>();
  private final Set<String> planned = new HashSet<>();
  private final Set<String> beingPlanned = new HashSet<>();
  private final Map<Slot, Pending> pending = new HashMap<>();
  private final List<Wanted> deletions = new ArrayList<>();

  /** The numbers that the declared schemas have in the registry. A registration adds its own. */
  private final Map<Slot, Integer> registered = new HashMap<>();

  SchemaPlanner(Draft draft) {
    this.draft = draft;
    registry = new Subjects(draft.reports());
    draft.declaration().subjects().forEach(subject -> declared.put(subject.name(), subject));
  }

  void plan() {
    if (draft.declaration().has(Section.SCHEMAS)) {
      draft.check(draft.declaration().placeOf("schemas"), this::planAll);
    }
  }

  private void planAll() {
    Optional<List<String>> existing = registry.namesIfAny();
    if (existing.isEmpty() && declared.isEmpty()) {
      return;
    }
    Set<String> names = Set.copyOf(existing.orElseThrow(Subjects::noRegistry));
    List<Subject> present = declared.values().stream().filter(it -> !it.isAbsent()).toList();
    draft.batches().forEach("Comparing schemas", present, batch -> batch.forEach(this::planOnce));
    declared.values().stream()
        .filter(Subject::isAbsent)
        .forEach(it -> deletions.add(new Wanted(it.place(), it.name(), OptionalInt.empty())));
    for (String name : draft.findUndeclared(Section.SCHEMAS, names, declared.keySet(), Set::of)) {
      String sentence = "The subject %s is not in the file.".formatted(VisibleText.show(name));
      if (draft.prunes(Drift.Kind.SUBJECT, name, sentence)) {
        deletions.add(new Wanted(draft.placeOfPruned(name), name, OptionalInt.empty()));
      }
    }
    new SubjectDeletions(draft, registry).plan(deletions);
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
                List.of(Change.difference("compatibility", before, after)),
                List.of()),
            "",
            () -> registry.setCompatibilityLevel(Optional.of(name), after));
      }
    }
    if (subject.text().isEmpty()) {
      return;
    }
    textsOf(subject).values().stream()
        .flatMap(text -> text.references().stream())
        .forEach(reference -> planTarget(subject, reference));
    Optional<SubjectVersion> latest = registry.latestInOwnContext(name);
    if (latest.isEmpty() && !subject.earlier().isEmpty()) {
      planHistory(subject);
    } else {
      latest.ifPresent(it -> findEarlier(subject, it));
      planSchema(subject, newLevel, latest);
    }
  }

  /** The schemas of a subject, from the oldest to the current one. */
  private static Map<Slot, Text> textsOf(Subject subject) {
    Map<Slot, Text> texts = new LinkedHashMap<>();
    subject
        .earlier()
        .forEach((number, text) -> texts.put(new Slot(subject.name(), Optional.of(number)), text));
    texts.put(Slot.current(subject.name()), subject.text().orElseThrow());
    return texts;
  }

  private void planTarget(Subject source, Reference reference) {
    Subject target = declared.get(reference.subject());
    boolean isEarlier = slotOf(reference).earlier().isPresent();
    if (target == null || (isEarlier && target.name().equals(source.name()))) {
      return;
    } else if (target.isAbsent()) {
      throw new AdminException("It refers to %s, which is absent.".formatted(target.name()));
    } else if (!isEarlier
        && reference.version().isPresent()
        && reference.version().get() <= latestNumber(target.name())) {
      return;
    } else if (beingPlanned.contains(target.name())
        || beingPlanned.size() > SchemaLimits.MAX_REFERENCES) {
      throw new AdminException("Its references form a cycle, or too long a chain.");
    }
    planOnce(target);
  }

  private Slot slotOf(Reference reference) {
    Subject target = declared.get(reference.subject());
    return new Slot(
        reference.subject(),
        reference.version().filter(it -> target != null && target.earlier().containsKey(it)));
  }

  private int latestNumber(String subject) {
    return registry.latestInOwnContext(subject).map(SubjectVersion::version).orElse(0);
  }

  private static SchemaType typeOf(Text text, Optional<SchemaType> otherwise) {
    return text.type()
        .or(() -> otherwise)
        .orElseThrow(() -> new AdminException("Add type: avro, protobuf or json."));
  }

  /**
   * Plans a new subject with its earlier versions. They are registered without a compatibility
   * check, because the versions that were between them in their source are missing.
   */
  private void planHistory(Subject subject) {
    String name = subject.name();
    SchemaType type = typeOf(subject.text().orElseThrow(), Optional.empty());
    Map<Slot, Text> texts = textsOf(subject);
    List<SchemaText> schemas = new ArrayList<>();
    texts.forEach((slot, text) -> {
      List<Reference> waiting = text.references().stream().filter(this::isPending).toList();
      SchemaText schema = textOf(text, type, waiting);
      List<Referenced> used = referencedTexts(schema, waiting);
      var _ = Schemas.parse(schema.type(), schema.schema(), used, Optional::empty);
      schemas.add(schema);
      pending.put(slot, new Pending(schemas.size(), schema.schema(), used));
    });
    List<String> details =
        List.of("type: " + type, "after " + Amounts.count(texts.size() - 1, "earlier version"));
    draft.add(
        Change.of(Action.REGISTER_SCHEMA, name, details, List.of()),
        schemas,
        () -> {
          registry.setCompatibilityLevel(Optional.of(name), "NONE");
          try {
            texts.forEach((slot, text) -> register(slot, text, type));
          } finally {
            registry.setCompatibilityLevel(
                Optional.of(name), subject.compatibility().orElseThrow());
          }
        });
  }

  private void register(Slot slot, Text text, SchemaType type) {
    SchemaText schema = textOf(text, type, List.of());
    registered.put(slot, registry.register(slot.subject(), schema, false).version());
  }

  /** Looks up the numbers that an existing subject has for the earlier versions in the file. */
  private void findEarlier(Subject subject, SubjectVersion latest) {
    String name = subject.name();
    List<Integer> numbers = subject.earlier().isEmpty() ? List.of() : registry.versions(name);
    subject
        .earlier()
        .forEach((number, text) -> {
          if (text.references().stream().noneMatch(this::isPending)) {
            SubjectVersion likely =
                numbers.contains(number) ? registry.version(name, OptionalInt.of(number)) : latest;
            find(name, textOf(text, latest.type(), List.of()), likely)
                .ifPresent(it -> registered.put(new Slot(name, Optional.of(number)), it.version()));
          }
        });
  }

  private void planSchema(
      Subject subject, Optional<String> newLevel, Optional<SubjectVersion> latest) {
    String name = subject.name();
    Text text = subject.text().orElseThrow();
    SchemaType type = typeOf(text, latest.map(SubjectVersion::type));
    List<Reference> waiting = text.references().stream().filter(this::isPending).toList();
    SchemaText schema = textOf(text, type, waiting);
    Optional<SubjectVersion> found =
        latest.filter(_ -> waiting.isEmpty()).flatMap(it -> find(name, schema, it));
    if (found.isPresent()) {
      registered.put(Slot.current(name), found.get().version());
      findNewer(subject, found.get().version(), latest.orElseThrow().version());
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
    pending.put(Slot.current(name), new Pending(version, schema.schema(), used));
    if (!problems.isEmpty()) {
      throw new AdminException("The schema cannot be registered. " + String.join(" ", problems));
    }
    draft.add(
        Change.of(Action.REGISTER_SCHEMA, name, describe(schema, latest, waiting), List.of()),
        schema,
        () -> register(Slot.current(name), text, type));
  }

  private void findNewer(Subject subject, int inFile, int latest) {
    String sentence =
        "The file has version %s of %s, but version %s is the latest."
            .formatted(inFile, subject.name(), latest);
    if (inFile != latest && draft.prunes(Drift.Kind.SCHEMA, subject.name(), sentence)) {
      deletions.add(new Wanted(subject.place(), subject.name(), OptionalInt.of(inFile)));
    }
  }

  private boolean isPending(Reference reference) {
    Slot slot = slotOf(reference);
    Pending target = pending.get(slot);
    return target != null
        && (slot.earlier().isPresent()
            || reference.version().orElse(target.version()) == target.version());
  }

  /** A declared schema with the version of each reference, except for those left out. */
  private SchemaText textOf(Text text, SchemaType defaultType, List<Reference> leftOut) {
    List<SchemaText.Reference> references =
        text.references().stream()
            .filter(it -> !leftOut.contains(it))
            .map(it -> new SchemaText.Reference(it.name(), it.subject(), numberOf(it)))
            .toList();
    return new SchemaText(text.schema(), Optional.of(text.type().orElse(defaultType)), references);
  }

  private int numberOf(Reference reference) {
    Slot slot = slotOf(reference);
    Optional<Integer> known = Optional.ofNullable(registered.get(slot));
    if (slot.earlier().isPresent()) {
      return known.orElseThrow(() ->
          new AdminException(
              ("No version of %s has the schema that the file lists as its version %s, and an"
                   + " existing subject cannot get earlier versions. Register that schema first.")
                  .formatted(slot.subject(), slot.earlier().get())));
    }
    return reference
        .version()
        .or(() -> known)
        .orElseGet(() -> registry.version(reference.subject(), OptionalInt.empty()).version());
  }

  /** Returns the version of a subject that has the schema, and tries a likely one first. */
  private Optional<SubjectVersion> find(String name, SchemaText schema, SubjectVersion likely) {
    // An exported schema needs no lookup, which the registry refuses for very large ones.
    boolean isSame =
        schema.type() == likely.type()
            && schema.references().equals(likely.references())
            && schema.schema().strip().equals(likely.text().indented().strip());
    return isSame ? Optional.of(likely) : registry.find(name, schema);
  }

  private List<Referenced> referencedTexts(SchemaText schema, List<Reference> waiting) {
    Map<String, Referenced> byName = new LinkedHashMap<>();
    registry.referencesOf(schema).forEach(each -> byName.put(each.name(), each));
    for (Reference reference : waiting) {
      Pending target = Objects.requireNonNull(pending.get(slotOf(reference)));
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
