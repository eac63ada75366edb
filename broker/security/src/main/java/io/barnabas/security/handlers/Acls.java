package io.barnabas.security.handlers;

import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Builds ACL filters from the numeric codes in requests. */
final class Acls {
  private Acls() {}

  /** The resources that a rule covers. A null name matches all resources. */
  record Pattern(byte resourceType, @Nullable String name, byte patternType) {}

  /** The user, host, operation and permission of a rule. A null matches any value. */
  record Entry(
      @Nullable String principal, @Nullable String host, byte operation, byte permissionType) {}

  /** Builds the filter. Codes that this node does not know become UNKNOWN. */
  static AclBindingFilter filter(Pattern pattern, Entry entry) {
    return new AclBindingFilter(
        new ResourcePatternFilter(
            ResourceType.fromCode(pattern.resourceType()),
            pattern.name(),
            PatternType.fromCode(pattern.patternType())),
        new AccessControlEntryFilter(
            entry.principal(),
            entry.host(),
            AclOperation.fromCode(entry.operation()),
            AclPermissionType.fromCode(entry.permissionType())));
  }
}
