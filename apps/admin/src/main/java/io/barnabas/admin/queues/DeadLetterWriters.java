package io.barnabas.admin.queues;

import io.barnabas.admin.Blocking;
import io.barnabas.security.authorizer.Authorizer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Finds out from the ACLs whether dead letters could be forged for a source topic. A redrive writes
 * with its operator's permissions, so it must not pass on what their writer could not have written
 * to that topic itself. Not thread-safe.
 */
final class DeadLetterWriters {
  private final Admin admin;
  private final String deadLetterTopic;
  private final Map<String, Boolean> trusted = new HashMap<>();

  DeadLetterWriters(Admin admin, String deadLetterTopic) {
    this.admin = admin;
    this.deadLetterTopic = deadLetterTopic;
  }

  /**
   * Returns whether every principal that may write to the dead letter topic may also write to the
   * source topic. Returns false if the ACLs leave that open, this user may not read them, or an
   * authorizer plug-in decides.
   */
  boolean allMayWriteTo(String source) {
    return trusted.computeIfAbsent(source, this::compareAcls);
  }

  /** Returns false if this user may not read the settings of brokers. */
  private boolean hasAuthorizerPlugin() {
    Node node = Blocking.await(admin.describeCluster().nodes()).iterator().next();
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
    try {
      ConfigEntry name =
          Blocking.await(admin.describeConfigs(List.of(broker)).values(), broker)
              .get("authorizer.class.name");
      return name != null && name.value() != null && Authorizer.isPlugin(name.value());
    } catch (ClusterAuthorizationException _) {
      return false;
    }
  }

  private boolean compareAcls(String source) {
    try {
      if (hasAuthorizerPlugin()) {
        return false;
      }
      List<AccessControlEntry> ofLetters = aclsOf(deadLetterTopic);
      List<AccessControlEntry> ofSource = aclsOf(source);
      if (ofLetters.isEmpty()) {
        // With allow.everyone.if.no.acl.found, any user may write to a topic without ACLs.
        return ofSource.isEmpty();
      }
      return writeAcls(ofLetters, AclPermissionType.ALLOW).allMatch(it -> mayWrite(it, ofSource));
    } catch (SecurityDisabledException _) {
      return true;
    } catch (ClusterAuthorizationException | UnknownServerException _) {
      return false;
    }
  }

  private List<AccessControlEntry> aclsOf(String topic) {
    var covering = new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.MATCH);
    var filter = new AclBindingFilter(covering, AccessControlEntryFilter.ANY);
    return Blocking.await(admin.describeAcls(filter).values()).stream()
        .map(AclBinding::entry)
        .toList();
  }

  private static boolean mayWrite(AccessControlEntry writer, List<AccessControlEntry> acls) {
    return writeAcls(acls, AclPermissionType.DENY)
            .noneMatch(it -> includes(it, writer) || includes(writer, it))
        && writeAcls(acls, AclPermissionType.ALLOW)
            .anyMatch(it ->
                includes(it, writer) && (it.host().equals("*") || it.host().equals(writer.host())));
  }

  private static boolean includes(AccessControlEntry wide, AccessControlEntry narrow) {
    return wide.principal().equals("User:*") || wide.principal().equals(narrow.principal());
  }

  private static Stream<AccessControlEntry> writeAcls(
      List<AccessControlEntry> acls, AclPermissionType permission) {
    return acls.stream()
        .filter(it -> it.permissionType() == permission)
        .filter(it -> it.operation() == AclOperation.WRITE || it.operation() == AclOperation.ALL);
  }
}
