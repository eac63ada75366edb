package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.schemas.SchemaText;
import io.barnabas.admin.schemas.SubjectVersion;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.security.Acl;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Exports the latest version of each subject, and the earlier versions that these refer to. */
final class SchemaExport {
  /** The settings that a registry has unless an operator has changed them, as JSON texts. */
  private static final Set<Map.Entry<String, String>> DEFAULTS =
      Set.of(Map.entry("compatibilityLevel", "\"BACKWARD\""), Map.entry("mode", "\"READWRITE\""));

  private final Subjects registry;
  private final Omissions omissions;
  private final Batches batches;

  /** The exported versions by subject and number. The last of each subject is its latest. */
  private final Map<String, SortedMap<Integer, SubjectVersion>> versions = new TreeMap<>();

  SchemaExport(Subjects registry, Omissions omissions, Batches batches) {
    this.registry = registry;
    this.omissions = omissions;
    this.batches = batches;
  }

  /** Returns the section schemas with the selected subjects. */
  Map<String, Object> section(Predicate<String> isSelected) {
    Optional<List<String>> all = registry.namesIfAny();
    Map<String, Object> subjects = new TreeMap<>();
    if (all.isEmpty()) {
      return subjects;
    }
    List<String> names = all.get().stream().filter(isSelected).toList();
    batches.forEach("Reading schemas", names, batch -> batch.forEach(this::addLatest));
    addReferenced();
    batches.forEach(
        "Reading the settings of subjects",
        List.copyOf(versions.keySet()),
        batch -> batch.forEach(name -> subjects.put(name, fieldsOf(name))));
    nameSettings(List.copyOf(versions.keySet()));
    if (!versions.isEmpty()) {
      omissions.add(
          "Another registry gives the schemas its own IDs and version numbers. The file has no"
              + " deleted versions, and no aliases or other settings of subjects without versions,"
              + " which a registry cannot list.");
    }
    return subjects;
  }

  private void addLatest(String name) {
    if (!VisibleText.isVisible(name)) {
      omissions.add(Omissions.DEFECTIVE, "the subject " + VisibleText.show(name));
      return;
    }
    registry
        .latest(name)
        .ifPresent(it -> versions.put(name, new TreeMap<>(Map.of(it.version(), it))));
  }

  private void addReferenced() {
    Deque<SubjectVersion> unvisited = new ArrayDeque<>();
    versions.values().forEach(each -> unvisited.addAll(each.values()));
    while (!unvisited.isEmpty()) {
      SubjectVersion source = unvisited.remove();
      for (SchemaText.Reference reference : source.references()) {
        SortedMap<Integer, SubjectVersion> target = versions.get(reference.subject());
        if (target == null) {
          omissions.add(
              "These references lead out of the file, and another registry may have other schemas"
                  + " under their numbers",
              "%s to version %s of %s"
                  .formatted(source.subject(), reference.version(), reference.subject()));
        } else if (!target.containsKey(reference.version())) {
          SubjectVersion used =
              registry.version(reference.subject(), OptionalInt.of(reference.version()));
          target.put(used.version(), used);
          unvisited.add(used);
        }
      }
    }
  }

  private Map<String, Object> fieldsOf(String name) {
    SortedMap<Integer, SubjectVersion> exported = versions.getOrDefault(name, new TreeMap<>());
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("compatibility", registry.compatibilityLevel(Optional.of(name)));
    fields.putAll(textOf(exported.lastEntry().getValue()));
    List<Map<String, Object>> earlier = new ArrayList<>();
    exported
        .headMap(exported.lastKey())
        .forEach((number, version) -> {
          Map<String, Object> item = new LinkedHashMap<>(Map.of("version", number));
          item.putAll(textOf(version));
          earlier.add(item);
        });
    Export.putUnlessEmpty(fields, "earlier", earlier);
    if (exported.lastKey() > exported.size() && registry.versions(name).size() > exported.size()) {
      omissions.add(
          "The file lacks earlier versions of these subjects, to which none refers", name);
    }
    if (exported.values().stream().anyMatch(it -> !it.contract().parts().isEmpty())) {
      omissions.add("The file does not have the metadata and rules of these subjects", name);
    }
    return fields;
  }

  private Map<String, Object> textOf(SubjectVersion version) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("type", Acl.text(version.type()));
    Export.putUnlessEmpty(
        fields, "references", version.references().stream().map(this::referenceItem).toList());
    fields.put("schema", version.text().indented().stripTrailing() + "\n");
    return fields;
  }

  /** A reference to the current schema of the file needs no number. */
  private Map<String, Object> referenceItem(SchemaText.Reference reference) {
    Map<String, Object> item = new LinkedHashMap<>();
    item.put("name", reference.name());
    item.put("subject", reference.subject());
    SortedMap<Integer, SubjectVersion> target = versions.get(reference.subject());
    if (target == null || target.lastKey() != reference.version()) {
      item.put("version", reference.version());
    }
    return item;
  }

  /** Names the configs and modes, of which the format has only a subject's compatibility level. */
  private void nameSettings(List<String> subjects) {
    try {
      nameSettings("the registry", Optional.empty(), DEFAULTS::contains);
      List<String> contexts = new ArrayList<>(registry.otherContexts());
      contexts.add(":.__GLOBAL:");
      for (String context : contexts.stream().distinct().toList()) {
        nameSettings("the context " + context, Optional.of(context), DEFAULTS::contains);
      }
      Predicate<Map.Entry<String, String>> isLevel = it -> it.getKey().equals("compatibilityLevel");
      batches.forEach(
          "Reading the configs of subjects",
          subjects,
          batch -> batch.forEach(name -> nameSettings(name, Optional.of(name), isLevel)));
    } catch (AdminException e) {
      omissions.add(
          "The file has no configs and modes of the registry, and they cannot be listed. "
              + ErrorMessages.of(e));
    }
  }

  private void nameSettings(
      String owner, Optional<String> scope, Predicate<Map.Entry<String, String>> isCovered) {
    registry.ownSettings(scope).entrySet().stream()
        .filter(isCovered.negate())
        .forEach(setting ->
            omissions.add(
                "The file does not have these settings of the schema registry",
                "%s of %s".formatted(setting.getKey(), owner)));
  }
}
