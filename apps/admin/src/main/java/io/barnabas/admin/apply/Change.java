package io.barnabas.admin.apply;

import io.barnabas.admin.VisibleText;
import java.util.ArrayList;
import java.util.List;

/**
 * One change of a plan, as it is shown.
 *
 * @param name of the topic, user, quota entity or subject
 * @param details lines with the old and the new values
 * @param losses sentences on the records or schemas that the change deletes
 * @param unvalidated sentences on why a preview could not tell whether the change will succeed
 */
public record Change(
    Action action,
    String name,
    List<String> details,
    List<String> warnings,
    List<String> losses,
    List<String> unvalidated) {

  /**
   * The kinds of changes, in the order in which they are made. Additions precede removals, since an
   * application can be interrupted. A user gets its limits before its password, and loses them
   * after it. Moves can take hours, and a new password may be the caller's own, so these are last.
   */
  public enum Action {
    CREATE_TOPIC("Create the topic %s"),
    ADD_PARTITIONS("Add partitions to %s"),
    SET_QUOTAS("Set the quotas of %s"),
    ADD_ACLS("Add ACLs of %s"),
    SET_PASSWORD("Set the password of %s"),
    SET_COMPATIBILITY("Set the compatibility level of %s"),
    REGISTER_SCHEMA("Register a schema for %s"),
    CHANGE_SETTINGS("Change the settings of %s"),
    DELETE_TOPIC("Delete the topic %s"),
    DELETE_VERSIONS("Delete the newer versions of %s"),
    DELETE_SUBJECT("Delete the subject %s"),
    DELETE_USER("Delete the user %s"),
    REMOVE_QUOTAS("Remove the quotas of %s"),
    REMOVE_ACLS("Remove ACLs of %s"),
    CHANGE_REPLICAS("Change the replication factor of %s"),
    REPLACE_PASSWORD("Replace the password of %s");

    private final String title;

    Action(String title) {
      this.title = title;
    }
  }

  static Change of(Action action, String name, List<String> details, List<String> unvalidated) {
    return new Change(action, name, details, List.of(), List.of(), unvalidated);
  }

  static String difference(String key, Object before, Object after) {
    return "%s: %s -> %s".formatted(key, before, after);
  }

  public String title() {
    return action.title.replace("%s", VisibleText.show(name));
  }

  /** The title, and the indented lines below it. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(title()));
    details.forEach(each -> lines.add("  " + each));
    warnings.forEach(each -> lines.add("  Warning: " + each));
    losses.forEach(each -> lines.add("  Data loss: " + each));
    unvalidated.forEach(each -> lines.add("  Not validated: " + each));
    return lines;
  }
}
