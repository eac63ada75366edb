package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.declared.Declaration.Section;
import io.barnabas.admin.declared.Value;
import io.barnabas.admin.security.Acl;
import io.barnabas.admin.security.AllowedOperations;
import io.barnabas.formats.schema.InvalidSchemaException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/** Collects what the planners find: steps, warnings, and the problems that prevent every step. */
final class Draft {
  static final String UNCHANGED = "\nNothing was changed.";

  private static final int MAX_PROBLEMS = 20;

  /**
   * A change and the code that makes it.
   *
   * @param basis what the change depends on beside its details, such as the ID of its topic
   */
  record Step(Change change, String basis, Runnable action) {}

  private final Admin admin;
  private final Reports reports;
  private final Declaration declaration;
  private final List<Step> steps = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final Map<String, List<String>> undeclared = new TreeMap<>();
  private @Nullable AllowedOperations onCluster;

  Draft(Admin admin, Reports reports, Declaration declaration) {
    this.admin = admin;
    this.reports = reports;
    this.declaration = declaration;
  }

  Admin admin() {
    return admin;
  }

  Reports reports() {
    return reports;
  }

  Declaration declaration() {
    return declaration;
  }

  void add(Change change, Runnable action) {
    add(change, "", action);
  }

  void add(Change change, Object basis, Runnable action) {
    steps.add(new Step(change, basis.toString(), action));
  }

  void warn(String sentence) {
    warnings.add(sentence);
  }

  void refuse(Value place, String sentence) {
    problems.add(place.locate(sentence));
    if (problems.size() >= MAX_PROBLEMS) {
      throwIfRefused();
    }
  }

  /** Runs the planning of one object, and records a refusal as a problem at this place. */
  void check(Value place, Runnable planning) {
    check(_ -> place, planning);
  }

  /**
   * Runs the planning of one object, and records a refusal as a problem. An unavailable cluster
   * ends the planning instead, because each further object would wait for it.
   *
   * @param placeOfMessage chooses the place in the file by the text of the refusal
   */
  void check(Function<String, Value> placeOfMessage, Runnable planning) {
    try {
      planning.run();
    } catch (RetriableException | AuthenticationException e) {
      throw e;
    } catch (AdminException | ApiException | InvalidSchemaException e) {
      if (problems.size() >= MAX_PROBLEMS) {
        throw e;
      }
      String message =
          e instanceof InvalidSchemaException
              ? String.valueOf(e.getMessage())
              : ErrorMessages.of(e);
      refuse(placeOfMessage.apply(message), message);
    }
  }

  /** Checks for a permission in advance, for a request that has no dry run or no clear refusal. */
  void requireOnCluster(AclOperation operation) {
    if (onCluster == null) {
      onCluster = AllowedOperations.onCluster(admin);
    }
    if (!onCluster.operations().contains(operation)) {
      throw new AdminException(
          "For this, you need the operation %s on the cluster.".formatted(Acl.text(operation)));
    }
  }

  /** Records the existing objects that the file owns, but does not name. */
  void reportUndeclared(Section section, Collection<String> existing, Set<String> declared) {
    List<String> names =
        existing.stream()
            .filter(name -> declaration.owns(section, name) && !declared.contains(name))
            .distinct()
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      undeclared.put(section.key(), names);
    }
  }

  void throwIfRefused() {
    if (!problems.isEmpty()) {
      throw new AdminException(String.join("\n", problems) + UNCHANGED);
    }
  }

  /** The steps in the order of their actions, and otherwise in the order of their planning. */
  List<Step> orderedSteps() {
    return steps.stream().sorted(Comparator.comparing(step -> step.change().action())).toList();
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  Map<String, List<String>> undeclared() {
    return undeclared;
  }
}
