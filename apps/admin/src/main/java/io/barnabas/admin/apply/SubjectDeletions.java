package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.declared.Value;
import io.barnabas.admin.schemas.SubjectVersion;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Plans the deletion of subjects and versions, each after the subjects that refer to it. */
record SubjectDeletions(Draft draft, Subjects registry) {
  /**
   * A subject that loses versions.
   *
   * @param lastKept the newest version that stays; empty if the whole subject is deleted
   */
  record Wanted(Value place, String name, OptionalInt lastKept) {}

  /**
   * The versions that a subject loses.
   *
   * @param ids of their schemas
   * @param referrers the IDs of the other schemas that refer to them
   */
  private record Existing(
      Wanted subject, List<Integer> versions, Set<Integer> ids, Set<Integer> referrers) {}

  void plan(List<Wanted> wanted) {
    List<Existing> left = new ArrayList<>();
    draft
        .batches()
        .forEach(
            "Reading subjects to delete",
            wanted,
            batch -> batch.forEach(it -> draft.check(it.place(), () -> addIfExists(it, left))));
    Set<Integer> deletedIds = new HashSet<>();
    while (!left.isEmpty()) {
      List<Existing> unused =
          left.stream().filter(it -> deletedIds.containsAll(it.referrers())).toList();
      if (unused.isEmpty()) {
        left.forEach(it ->
            draft.refuse(
                it.subject().place(),
                "The schemas with the IDs %s refer to this subject. Delete their subjects too."
                    .formatted(Amounts.abbreviatedList(List.copyOf(it.referrers())))));
        return;
      }
      unused.forEach(this::addStep);
      unused.forEach(it -> deletedIds.addAll(it.ids()));
      left.removeAll(new HashSet<>(unused));
    }
  }

  private void addIfExists(Wanted subject, List<Existing> found) {
    String name = subject.name();
    String owner = registry.latestInOwnContext(name).map(SubjectVersion::subject).orElse(null);
    if (owner == null) {
      return;
    } else if (!owner.equals(name)) {
      throw new AdminException(
          "This name stands for the subject %s. To delete that, use its name.".formatted(owner));
    }
    List<Integer> versions =
        registry.versions(name).stream().filter(it -> it > subject.lastKept().orElse(0)).toList();
    Set<Integer> ids = new HashSet<>();
    Set<Integer> referrers = new TreeSet<>();
    for (int version : versions) {
      ids.add(registry.version(name, OptionalInt.of(version)).id());
      referrers.addAll(registry.idsReferringTo(name, version));
    }
    referrers.removeAll(ids);
    found.add(new Existing(subject, versions, ids, referrers));
  }

  private void addStep(Existing existing) {
    String name = existing.subject().name();
    String loss =
        "%s deleted. Consumers can still fetch the schemas by ID."
            .formatted(Amounts.countIs(existing.versions().size(), "version"));
    List<Integer> versions = existing.versions();
    boolean isWhole = existing.subject().lastKept().isEmpty();
    List<String> details = isWhole ? List.of() : List.of("versions: " + Amounts.list(versions));
    Action action = isWhole ? Action.DELETE_SUBJECT : Action.DELETE_VERSIONS;
    draft.add(
        new Change(action, name, details, List.of(), List.of(loss), List.of()),
        versions,
        () -> {
          if (isWhole) {
            registry.delete(name, OptionalInt.empty(), false);
          } else {
            versions.reversed().forEach(it -> registry.delete(name, OptionalInt.of(it), false));
          }
        });
  }
}
