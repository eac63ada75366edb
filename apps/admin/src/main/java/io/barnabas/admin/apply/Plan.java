package io.barnabas.admin.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.VisibleText;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.units.Amounts;
import io.barnabas.admin.units.Times;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * The changes that make a cluster match a declaration. A preview shows the same object that an
 * application executes. All changes are validated before the first is made.
 */
public final class Plan {
  private static final int ID_BYTES = 6;
  private static final long PAUSE_MS = 250;

  /**
   * The choices of an operator that are not in the file.
   *
   * @param isPreview whether the plan is only shown, and so needs neither write access nor secrets
   * @param prunes whether the plan removes drift
   * @param replacedPasswords the existing users that get the password which the file names
   * @param throttleBytesPerSecond each broker's limit for new replicas; 0 for no limit
   * @param progress receives a line every few seconds while a large plan is computed
   * @param moveProgress receives the progress lines of moves
   */
  public record Options(
      boolean isPreview,
      boolean prunes,
      Set<String> replacedPasswords,
      long throttleBytesPerSecond,
      Consumer<String> progress,
      Consumer<String> moveProgress) {
    public static Options defaults(Consumer<String> progress) {
      return new Options(false, false, Set.of(), 0, progress, progress);
    }
  }

  private final Draft draft;
  private final String clusterId;
  private final List<Step> steps;

  private Plan(Draft draft, String clusterId) {
    this.draft = draft;
    this.clusterId = clusterId;
    steps = draft.orderedSteps();
  }

  /**
   * Compares a declaration with the cluster, and changes nothing.
   *
   * @param reports has a client ID that no other client uses, by which the caller is identified
   * @throws AdminException with a line for each part of the file that cannot be applied
   */
  public static Plan of(Admin admin, Reports reports, Declaration declaration, Options options) {
    Draft draft = new Draft(admin, reports.patient(), declaration, options);
    String clusterId = Blocking.await(admin.describeCluster().clusterId());
    for (Declaration.ClusterId wanted : declaration.clusterIds()) {
      if (!wanted.id().equals(clusterId)) {
        draft.refuse(
            wanted.place(),
            "The file is for another cluster. This one has the ID %s.".formatted(clusterId));
      }
    }
    draft.throwIfRefused();
    new TopicPlanner(draft).plan();
    new UserPlanner(draft).plan();
    new QuotaPlanner(draft).plan();
    new SchemaPlanner(draft).plan();
    draft.throwIfRefused();
    return new Plan(draft, clusterId);
  }

  /** The changes in the order in which they are made. */
  public List<Change> changes() {
    return steps.stream().flatMap(step -> step.changes().stream()).toList();
  }

  /** The warnings that belong to no single change. */
  public List<String> warnings() {
    return draft.warnings();
  }

  /** What stays different from the files after the changes. A plan that prunes has none. */
  public List<Drift> drift() {
    return draft.drift();
  }

  /** The names of the objects that stay although the files do not declare them, by section. */
  public Map<Declaration.Section, List<String>> undeclared() {
    return draft.undeclared();
  }

  public boolean losesData() {
    return changes().stream().anyMatch(change -> !change.losses().isEmpty());
  }

  /**
   * A hash of the changes with their old and new values. It leaves out the counts of records, so
   * that a preview stays valid while clients write. It also leaves out the order of the changes,
   * which depends on the caller of a preview.
   */
  public String id() {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(clusterId.getBytes(UTF_8));
      steps.stream()
          .flatMap(step -> step.planned().stream())
          .map(each -> String.join("\0", "", each.change().title(), each.identity()))
          .sorted()
          .forEach(text -> digest.update(text.getBytes(UTF_8)));
      return HexFormat.of().formatHex(digest.digest(), 0, ID_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /**
   * Checks that this is the plan of an earlier preview.
   *
   * @throws AdminException if it is not
   */
  public void requireId(String previewed) {
    if (id().equals(previewed)) {
      return;
    }
    String message =
        ("The plan is no longer %s: the cluster or the file has changed since that preview."
                + " Nothing was changed. Preview it again with --dry-run.")
            .formatted(previewed);
    List<String> replaced =
        changes().stream()
            .filter(change -> change.action() == Change.Action.REPLACE_PASSWORD)
            .map(change -> VisibleText.show(change.name()))
            .toList();
    if (!replaced.isEmpty()) {
      message +=
          ("\nThe plan now replaces the passwords of %s. A preview that cannot compare passwords"
                  + " shows that only with --replace-password for each user.")
              .formatted(Amounts.abbreviatedList(replaced));
    }
    throw new AdminException(message);
  }

  /**
   * Makes the changes in order, and returns when the cluster shows them.
   *
   * @param onBegin is called before each change
   * @return why the result could not be read back; empty if it was
   * @throws AdminException if the plan loses data and may not, or at the first request that fails
   */
  public Optional<String> execute(boolean allowsDataLoss, Consumer<Change> onBegin) {
    if (losesData() && !allowsDataLoss) {
      List<String> lines =
          changes().stream()
              .filter(change -> !change.losses().isEmpty())
              .flatMap(change -> change.lines().stream())
              .toList();
      throw new AdminException(
          String.join("\n", lines)
              + "\nNothing was changed. To lose this data, run 'barnabas apply' with"
              + " --allow-data-loss.");
    }
    int done = 0;
    for (Step step : steps) {
      step.changes().forEach(onBegin);
      execute(step, done);
      done += step.planned().size();
    }
    return steps.isEmpty() ? Optional.empty() : awaitMatch();
  }

  private void execute(Step step, int doneBefore) {
    List<Change> batch = step.changes();
    IntConsumer outcomes;
    try {
      outcomes = step.request().get();
    } catch (AdminException | KafkaException e) {
      String others =
          batch.size() == 1 ? "" : ", and %s more".formatted(Amounts.count(batch.size() - 1));
      throw failure(batch.getFirst().title() + others, e, doneBefore);
    }
    Map<Change, RuntimeException> failures = new LinkedHashMap<>();
    for (int i = 0; i < batch.size(); i++) {
      try {
        outcomes.accept(i);
      } catch (AdminException | KafkaException e) {
        failures.put(batch.get(i), e);
      }
    }
    if (!failures.isEmpty()) {
      var first = failures.entrySet().iterator().next();
      int done = doneBefore + batch.size() - failures.size();
      throw failure(first.getKey().title(), first.getValue(), done);
    }
  }

  private AdminException failure(String title, RuntimeException cause, int done) {
    return new AdminException(
        "%s: %s\nOf %s, at least %s made. Apply the file again to make the others."
            .formatted(
                title,
                ErrorMessages.of(cause),
                Amounts.count(changes().size(), "change"),
                Amounts.count(done) + (done == 1 ? " was" : " were")),
        cause);
  }

  /**
   * Compares again until nothing differs, because a broker's metadata may lag. The cluster has
   * accepted all changes, so a comparison that cannot be made is no failure.
   */
  private Optional<String> awaitMatch() {
    Options given = draft.options();
    Options again = new Options(true, given.prunes(), Set.of(), 0, given.progress(), _ -> {});
    long deadlineNanos = Times.nanos() + TimeUnit.MILLISECONDS.toNanos(Brokers.METADATA_LAG_MS);
    while (true) {
      // A comparison that began before the deadline may have read metadata that still lagged.
      boolean isLast = Times.nanos() - deadlineNanos >= 0;
      List<Change> left = List.of();
      try {
        left = of(draft.admin(), draft.reports(), draft.declaration(), again).changes();
        if (left.isEmpty()) {
          return Optional.empty();
        }
      } catch (AdminException | KafkaException e) {
        if (isLast) {
          return Optional.of(ErrorMessages.of(e).lines().findFirst().orElse(""));
        }
      }
      if (isLast) {
        throw new AdminException(
            "All changes were made, but a second comparison does not confirm the result:\n"
                + String.join("\n", left.getFirst().lines()));
      }
      Blocking.sleep(PAUSE_MS);
    }
  }
}
