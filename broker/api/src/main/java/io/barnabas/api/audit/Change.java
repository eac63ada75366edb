package io.barnabas.api.audit;

import io.barnabas.world.Printable;
import java.util.Objects;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;

/**
 * One change that a client requested, with its outcome, for the audit.
 *
 * @param what the resource's kind and name, such as "topic orders"
 * @param detail text that continues the log sentence, such as " to 6 partitions"; may be empty
 * @param error NONE if the change was made
 */
public record Change(Deed deed, String what, String detail, Errors error) {
  private static final int MAX_NAME_LENGTH = 249;

  public enum Deed {
    /** Creates a topic, an ACL or a delegation token. */
    CREATE("create the", "created the"),
    /** Deletes a topic, a group or an ACL. */
    DELETE("delete the", "deleted the"),
    /** Deletes the oldest records of a partition. */
    DELETE_RECORDS("delete the records of the", "deleted the records of the"),
    /** Deletes an offset that a group has committed. */
    DELETE_OFFSET("delete the offset of the", "deleted the offset of the"),
    /** Sets a group's committed offset from outside the group. */
    RESET_OFFSET("reset the offset of the", "reset the offset of the"),
    /** Gives a topic more partitions. */
    EXTEND("extend the", "extended the"),
    CONFIGURE("change settings of the", "changed settings of the"),
    /** Starts a partition reassignment. The brokers copy the data later. */
    MOVE("order the move of the", "ordered the move of the"),
    /** Cancels a partition reassignment before it completes. */
    CANCEL_MOVE("cancel the move of the", "cancelled the move of the"),
    /** Gives a partition another leader. */
    ELECT_LEADER("elect a leader of the", "elected a leader of the"),
    /**
     * Accepts that a partition has lost acknowledged records, which ends the reports of that loss.
     */
    ACCEPT_LOSS("accept the loss of records of the", "accepted the loss of records of the"),
    /** Takes the cluster's folder in the bucket over from another cluster. */
    CLAIM("claim the", "claimed the"),
    /** Starts a search of the bucket for remote segments whose metadata entries were lost. */
    RELIST("order the search for the", "ordered the search for the"),
    /** Sets the level of a feature. */
    SET_FEATURE("set the", "set the"),
    /** Changes the quotas of a user or a client. */
    CHANGE_QUOTAS("change the quotas of the", "changed the quotas of the"),
    /** Sets a password of a new or an existing user. */
    SET_PASSWORD("set a password of the", "set a password of the"),
    /** Deletes one password. The user may have another one. */
    DELETE_PASSWORD("delete a password of the", "deleted a password of the"),
    /** Extends the validity of a delegation token. */
    RENEW("renew the", "renewed the"),
    /** Sets a delegation token's expiry time, to now or later. */
    EXPIRE("set the end of the", "set the end of the"),
    ABORT("abort the transaction of the", "aborted the transaction of the"),
    /** Commits an open transaction in one partition, bypassing its coordinator. */
    COMMIT("commit the transaction of the", "committed the transaction of the"),
    /** Adds a voter. */
    ADD("add the", "added the"),
    /** Removes a voter or a broker. */
    REMOVE("remove the", "removed the");

    private final String toDo;
    private final String done;

    Deed(String toDo, String done) {
      this.toDo = toDo;
      this.done = done;
    }
  }

  public Change(Deed deed, String what, short errorCode) {
    this(deed, what, "", Errors.forCode(errorCode));
  }

  /** Whether the change was certainly not made. */
  public boolean isRefused() {
    return error != Errors.NONE && !isUnknown();
  }

  /**
   * Returns whether the error leaves the outcome open, as a timeout does. The change may still take
   * effect.
   */
  boolean isUnknown() {
    return switch (error) {
      case REQUEST_TIMED_OUT,
          UNKNOWN_SERVER_ERROR,
          NOT_ENOUGH_REPLICAS_AFTER_APPEND,
          COORDINATOR_NOT_AVAILABLE ->
          true;
      // The leader may have deleted the records, and lost its role before it could respond.
      case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> deed == Deed.DELETE_RECORDS;
      default -> false;
    };
  }

  public static String partition(String topic, int number) {
    return "partition " + shortened(topic) + "-" + number;
  }

  /**
   * Describes an ACL for the audit, such as "ACL ALLOW User:bob READ PREFIXED TOPIC orders from
   * 10.0.0.7".
   */
  public static String acl(AclBindingFilter acl) {
    ResourcePatternFilter pattern = acl.patternFilter();
    AccessControlEntryFilter entry = acl.entryFilter();
    return "ACL %s %s %s %s%s %s%s"
        .formatted(
            entry.permissionType(),
            Objects.requireNonNullElse(entry.principal(), "ANY"),
            entry.operation(),
            pattern.patternType() == PatternType.LITERAL ? "" : pattern.patternType() + " ",
            pattern.resourceType(),
            Objects.requireNonNullElse(pattern.name(), "ANY"),
            "*".equals(entry.host())
                ? ""
                : " from " + Objects.requireNonNullElse(entry.host(), "ANY"));
  }

  /**
   * Truncates a client-supplied name to the maximum length of a topic name, because it is copied
   * for every partition.
   */
  public static String shortened(String text) {
    return Printable.shortened(text, MAX_NAME_LENGTH);
  }

  /**
   * Describes the change and its outcome as a phrase that follows the principal in a log line, such
   * as "created the topic orders".
   */
  @Override
  public String toString() {
    if (error == Errors.NONE) {
      return "%s %s%s".formatted(deed.done, what, detail);
    }
    return isUnknown()
        ? "may have %s %s%s (%s)".formatted(deed.done, what, detail, error)
        : "could not %s %s%s (%s)".formatted(deed.toDo, what, detail, error);
  }
}
