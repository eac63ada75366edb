package io.barnabas.chaos.secured;

import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.acl.AclOperation;

/** The users of a secured cluster. */
public enum User {
  /** The producers. */
  WRITER(AclOperation.WRITE),
  /** The consumers. */
  READER(AclOperation.READ),
  /** The client that asks for the ends of the partitions. */
  END_READER(AclOperation.DESCRIBE),
  /** Creates topics and users, and makes faults. A super user. */
  OPERATOR(AclOperation.ALL),
  /** The nodes authenticate to each other as this super user. */
  NODE(AclOperation.ALL);

  /** The users with one right each. The run changes their passwords. */
  static final List<User> ORDINARY = List.of(WRITER, READER, END_READER);

  private final AclOperation right;

  User(AclOperation right) {
    this.right = right;
  }

  /** What the user may do with the topics of the run. */
  AclOperation right() {
    return right;
  }

  /** The name with which the user authenticates. */
  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The name in ACLs. */
  String principal() {
    return "User:" + label();
  }
}
