package io.barnabas.admin.apply;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.apply.Step.Planned;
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
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/**
 * Collects what the planners find: steps, drift, warnings, and the problems that prevent every
 * step.
 */
final class Draft {
  static final String THIS_TOPIC = "this topic";

  private static final String THE_CLUSTER = "the cluster";
  private static final int MAX_PROBLEMS = 20;

  private final Admin admin;
  private final Reports reports;
  private final Declaration declaration;
  private final Plan.Options options;
  private final Batches batches;
  private final List<Step> steps = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<Drift> drift = new ArrayList<>();
  private final Map<Section, List<String>> undeclared = new EnumMap<>(Section.class);
  private @Nullable AllowedOperations onCluster;

  Draft(Admin admin, Reports reports, Declaration declaration, Plan.Options options) {
    this.admin = admin;
    this.reports = reports;
    this.declaration = declaration;
    this.options = options;
    batches = new Batches(options.progress());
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

  Plan.Options options() {
    return options;
  }

  Batches batches() {
    return batches;
  }

  /** Adds a change that has its own request. The basis is as in {@link Planned#of}. */
  void add(Change change, Object basis, Runnable action) {
    addAsOne(List.of(Planned.of(change, basis, action)), _ -> Runnable::run);
  }

  /** Adds changes of one kind, in as few requests as their weights allow. */
  <T> void addAll(
      List<Planned<T>> all, ToIntFunction<T> weightOf, Function<List<T>, Consumer<T>> request) {
    Batches.split(all, each -> weightOf.applyAsInt(each.item()))
        .forEach(batch -> addAsOne(batch, request));
  }

  /**
   * Adds changes of one kind that are made together.
   *
   * @param request sends the items. Its result waits for one item, and throws that item's failure
   */
  <T> void addAsOne(List<Planned<T>> batch, Function<List<T>, Consumer<T>> request) {
    List<T> items = batch.stream().map(Planned::item).toList();
    steps.add(
        new Step(
            batch,
            () -> {
              Consumer<T> outcomes = request.apply(items);
              return index -> outcomes.accept(items.get(index));
            }));
  }

  /** Returns true if the caller should plan the removal of this drift, and otherwise records it. */
  boolean prunes(Drift.Kind kind, String name, String sentence) {
    if (!options.prunes()) {
      drift.add(new Drift(kind, name, sentence));
    }
    return options.prunes();
  }

  /** Records that some drift may be needed by the nodes, which prevents pruning. */
  void cannotTellDrift(String sentence) {
    if (options.prunes()) {
      refuse(declaration.placeOf("owns"), sentence);
    } else {
      warn(sentence);
    }
  }

  /** The place for problems with an object that is pruned, and so is in no file. */
  Value placeOfPruned(String name) {
    return declaration.placeOf("owns").about(name);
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

  boolean mayOnCluster(AclOperation operation) {
    if (onCluster == null) {
      onCluster = AllowedOperations.onCluster(admin);
    }
    return onCluster.operations().contains(operation);
  }

  /** Checks for a permission that the comparison itself needs. */
  void requireOnCluster(AclOperation operation) {
    if (!mayOnCluster(operation)) {
      throw new AdminException(needs(operation, THE_CLUSTER));
    }
  }

  /** Checks for a permission that a change needs. See {@link #unvalidated} for the result. */
  List<String> validateOnCluster(AclOperation operation) {
    return mayOnCluster(operation) ? List.of() : lacking(operation, THE_CLUSTER);
  }

  /** Awaits the dry run of a topic's change. See {@link #unvalidated} for the result. */
  List<String> validate(AclOperation needed, Runnable trial) {
    try {
      trial.run();
      return List.of();
    } catch (AuthorizationException _) {
      return lacking(needed, THIS_TOPIC);
    }
  }

  List<String> lacking(AclOperation operation, String resource) {
    return unvalidated(needs(operation, resource));
  }

  /**
   * Handles a permission or a secret that a change needs and the caller lacks. A preview gets the
   * sentence as a mark for the change, since another user may apply it.
   *
   * @throws AdminException unless this is a preview
   */
  List<String> unvalidated(String sentence) {
    if (!options.isPreview()) {
      throw new AdminException(sentence);
    }
    return List.of(sentence);
  }

  private static String needs(AclOperation operation, String resource) {
    return "For this, you need the operation %s on %s.".formatted(Acl.text(operation), resource);
  }

  /**
   * Records the existing objects that the files do not name, and returns those that they own.
   *
   * @param readNeeded returns the names that the nodes need, which are left out. It is called only
   *     if there would be drift
   */
  List<String> findUndeclared(
      Section section,
      Collection<String> existing,
      Set<String> declared,
      Supplier<Set<String>> readNeeded) {
    Predicate<String> isOwned = name -> declaration.owns().has(section, name);
    boolean hasDrift = existing.stream().filter(isOwned).anyMatch(it -> !declared.contains(it));
    Set<String> needed = hasDrift ? readNeeded.get() : Set.of();
    List<String> names =
        existing.stream()
            .filter(name -> !declared.contains(name) && !needed.contains(name))
            .filter(name -> isOwned.test(name) || declaration.unlimited().contains(section))
            .distinct()
            .sorted()
            .toList();
    List<String> staying =
        options.prunes() ? names.stream().filter(isOwned.negate()).toList() : names;
    if (!staying.isEmpty()) {
      undeclared.put(section, staying);
    }
    return names.stream().filter(isOwned).toList();
  }

  void throwIfRefused() {
    if (!problems.isEmpty()) {
      throw new AdminException(String.join("\n", problems) + "\nNothing was changed.");
    }
  }

  /** The steps in the order of their actions, and otherwise in the order of their planning. */
  List<Step> orderedSteps() {
    return steps.stream().sorted(Comparator.comparing(Step::rank)).toList();
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  List<Drift> drift() {
    return List.copyOf(drift);
  }

  Map<Section, List<String>> undeclared() {
    return undeclared;
  }
}
