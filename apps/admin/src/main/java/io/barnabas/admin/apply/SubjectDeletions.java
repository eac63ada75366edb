package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.apply.Change.Action;
import io.barnabas.admin.declared.Declaration.Subject;
import io.barnabas.admin.schemas.SubjectVersion;
import io.barnabas.admin.schemas.Subjects;
import io.barnabas.admin.units.Amounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Plans the deletion of subjects, each after the subjects that refer to it. */
record SubjectDeletions(Draft draft, Subjects registry) {
  /**
   * A subject that exists, and is marked as absent.
   *
   * @param ids of its own schemas
   * @param referrers the IDs of the other schemas that refer to it
   */
  private record Existing(
      Subject subject, List<Integer> versions, Set<Integer> ids, Set<Integer> referrers) {}

  void plan(List<Subject> absent) {
    List<Existing> left = new ArrayList<>();
    absent.forEach(subject -> draft.check(subject.place(), () -> addIfExists(subject, left)));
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
      left.removeAll(unused);
    }
  }

  private void addIfExists(Subject subject, List<Existing> found) {
    String name = subject.name();
    String owner = registry.latestInOwnContext(name).map(SubjectVersion::subject).orElse(null);
    if (owner == null) {
      return;
    } else if (!owner.equals(name)) {
      throw new AdminException(
          "This name stands for the subject %s. To delete that, use its name.".formatted(owner));
    }
    List<Integer> versions = registry.versions(name);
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
    draft.add(
        new Change(Action.DELETE_SUBJECT, name, List.of(), List.of(), List.of(loss)),
        existing.versions(),
        () -> registry.delete(name, OptionalInt.empty(), false));
  }
}
