package io.barnabas.security.credentials;

import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * What a SCRAM user is needed for. A node adds it to its description of the user, for {@code
 * barnabas users delete}. Kafka has no such fields.
 */
public enum UserRole {
  /** The node authenticates as this user at other nodes. */
  NODE(10_030),
  /** The node's {@code super.users} has this user. */
  SUPER_USER(10_031),
  /** The client that asks is authenticated as this user. */
  CALLER(10_032);

  private final int tag;

  UserRole(int tag) {
    this.tag = tag;
  }

  /** Adds the role to a description. Roles must be added in their order. */
  public void addTo(Message description) {
    description.unknownTaggedFields().add(new RawTaggedField(tag, new byte[0]));
  }

  public static Set<UserRole> in(Message description) {
    Set<UserRole> roles = EnumSet.allOf(UserRole.class);
    roles.removeIf(
        role -> description.unknownTaggedFields().stream().noneMatch(f -> f.tag() == role.tag));
    return roles;
  }
}
