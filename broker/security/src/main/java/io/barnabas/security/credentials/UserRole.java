package io.barnabas.security.credentials;

import io.barnabas.reports.tags.TaggedField;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.Message;

/**
 * What a SCRAM user is needed for. A node adds it to its description of the user, for {@code
 * barnabas users delete}. Kafka has no such fields.
 */
public enum UserRole {
  /** The node authenticates as this user at other nodes. */
  NODE(TaggedField.NODE_USER),
  /** The node's {@code super.users} has this user. */
  SUPER_USER(TaggedField.SUPER_USER),
  /** The client that asks is authenticated as this user. */
  CALLER(TaggedField.CALLING_USER);

  private final TaggedField tag;

  UserRole(TaggedField tag) {
    this.tag = tag;
  }

  public void addTo(Message description) {
    tag.mark(description);
  }

  public static Set<UserRole> in(Message description) {
    Set<UserRole> roles = EnumSet.allOf(UserRole.class);
    roles.removeIf(role -> !role.tag.isIn(description));
    return roles;
  }
}
