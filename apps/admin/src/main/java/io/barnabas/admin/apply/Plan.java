package io.barnabas.admin.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.Blocking;
import io.barnabas.admin.ErrorMessages;
import io.barnabas.admin.apply.Draft.Step;
import io.barnabas.admin.client.Brokers;
import io.barnabas.admin.client.Reports;
import io.barnabas.admin.declared.Declaration;
import io.barnabas.admin.units.Amounts;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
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
   * @param replacedPasswords the existing users that get the password which the file names
   * @param throttleBytesPerSecond each broker's limit for new replicas; 0 for no limit
   * @param progress receives the progress lines of moves
   */
  public record Options(
      Set<String> replacedPasswords, long throttleBytesPerSecond, Consumer<String> progress) {
    public static Options defaults(Consumer<String> progress) {
      return new Options(Set.of(), 0, progress);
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
    Draft draft = new Draft(admin, reports.patient(), declaration);
    String clusterId = Blocking.await(admin.describeCluster().clusterId());
    if (!declaration.clusterId().orElse(clusterId).equals(clusterId)) {
      draft.refuse(
          declaration.place().childOrSelf("cluster"),
          "The file is for another cluster. This one has the ID %s.".formatted(clusterId));
      draft.throwIfRefused();
    }
    new TopicPlanner(draft, options).plan();
    new UserPlanner(draft, options.replacedPasswords()).plan();
    new QuotaPlanner(draft).plan();
    new SchemaPlanner(draft).plan();
    draft.throwIfRefused();
    return new Plan(draft, clusterId);
  }

  /** The changes in the order in which they are made. */
  public List<Change> changes() {
    return steps.stream().map(Step::change).toList();
  }

  /** The warnings that belong to no single change. */
  public List<String> warnings() {
    return draft.warnings();
  }

  /** The names of the objects that the file owns but does not declare, by section. */
  public Map<String, List<String>> undeclared() {
    return draft.undeclared();
  }

  public boolean losesData() {
    return changes().stream().anyMatch(change -> !change.losses().isEmpty());
  }

  /**
   * A hash of the changes with their old and new values. It leaves out the counts of records, so
   * that a preview stays valid while clients write.
   */
  public String id() {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(clusterId.getBytes(UTF_8));
      for (Step step : steps) {
        String details = String.join("\0", step.change().details());
        digest.update(
            String.join("\0", "", step.change().title(), details, step.basis()).getBytes(UTF_8));
      }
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
    if (!id().equals(previewed)) {
      throw new AdminException(
          ("The plan is no longer %s: the cluster or the file has changed since that preview."
                  + " Nothing was changed. Preview it again with --dry-run.")
              .formatted(previewed));
    }
  }

  /**
   * Makes the changes in order, and returns when the cluster matches the declaration.
   *
   * @param onBegin is called before each change
   * @throws AdminException if the plan loses data and may not, or at the first change that fails
   */
  public void execute(boolean allowsDataLoss, Consumer<Change> onBegin) {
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
    for (int done = 0; done < steps.size(); done++) {
      Step step = steps.get(done);
      onBegin.accept(step.change());
      try {
        step.action().run();
      } catch (AdminException | KafkaException e) {
        throw new AdminException(
            "%s: %s\nOf %s, %s had been made before. Apply the file again to make the others."
                .formatted(
                    step.change().title(),
                    ErrorMessages.of(e),
                    Amounts.count(steps.size(), "change"),
                    done),
            e);
      }
    }
    if (!steps.isEmpty()) {
      awaitMatch();
    }
  }

  /** Compares again until nothing differs, because a broker's metadata may lag. */
  private void awaitMatch() {
    for (long waitedMs = 0; ; waitedMs += PAUSE_MS) {
      String obstacle;
      try {
        List<Change> left =
            of(draft.admin(), draft.reports(), draft.declaration(), Options.defaults(_ -> {}))
                .changes();
        if (left.isEmpty()) {
          return;
        }
        obstacle = String.join("\n", left.getFirst().lines());
      } catch (AdminException | KafkaException e) {
        obstacle = ErrorMessages.of(e).replace(Draft.UNCHANGED, "");
      }
      if (waitedMs >= Brokers.METADATA_LAG_MS) {
        throw new AdminException(
            "All changes were made, but a second comparison does not confirm the result:\n"
                + obstacle);
      }
      Blocking.sleep(PAUSE_MS);
    }
  }
}
