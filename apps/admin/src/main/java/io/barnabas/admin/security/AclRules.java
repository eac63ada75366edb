package io.barnabas.admin.security;

import io.barnabas.admin.Blocking;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.SecurityImage;
import io.barnabas.security.authorizer.Authorizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The settings by which one broker applies ACLs.
 *
 * @param isEnforced whether an authorizer is configured; without one, all requests are allowed
 * @param hasPlugin whether an authorizer plug-in decides, whose verdicts do not follow from the
 *     ACLs
 * @param hasPrincipalBuilder whether a plug-in builds the principals of a listener, which may then
 *     have other types than User
 */
public record AclRules(
    Authorizer authorizer, boolean isEnforced, boolean hasPlugin, boolean hasPrincipalBuilder) {
  /**
   * The rules assumed if a broker's settings cannot be read: ACLs enforced, and no super users.
   * Only a broker with an authorizer refuses to show its settings.
   */
  public static final AclRules STRICT =
      new AclRules(new Authorizer(Set.of(), false), true, false, false);

  static AclRules read(Admin admin) {
    Node node = Blocking.await(admin.describeCluster().nodes()).iterator().next();
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, node.idString());
    Config settings = Blocking.await(admin.describeConfigs(List.of(broker)).values(), broker);
    Authorizer authorizer =
        new Authorizer(
            Arrays.stream(value(settings, "super.users").split(";", -1))
                .map(String::trim)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet()),
            Boolean.parseBoolean(value(settings, "allow.everyone.if.no.acl.found")));
    String className = value(settings, "authorizer.class.name");
    boolean hasPrincipalBuilder =
        settings.entries().stream()
            .filter(entry -> entry.name().endsWith("principal.builder.class"))
            .map(entry -> value(settings, entry.name()))
            .anyMatch(name -> !name.isEmpty() && !name.endsWith(".DefaultKafkaPrincipalBuilder"));
    return new AclRules(
        authorizer, !className.isEmpty(), Authorizer.isPlugin(className), hasPrincipalBuilder);
  }

  /**
   * Reads a broker's authorizer settings, or returns empty if the user lacks DescribeConfigs on the
   * cluster. The permission is checked first, because a denial would be audited.
   */
  public static Optional<AclRules> readIfAllowed(Admin admin) {
    DescribeClusterOptions options = new DescribeClusterOptions().includeAuthorizedOperations(true);
    Set<AclOperation> allowed =
        Blocking.await(admin.describeCluster(options).authorizedOperations());
    return allowed.contains(AclOperation.DESCRIBE_CONFIGS)
        ? Optional.of(read(admin))
        : Optional.empty();
  }

  private static String value(Config settings, String name) {
    ConfigEntry entry = settings.get(name);
    return entry == null || entry.value() == null ? "" : entry.value();
  }

  /** These ACLs in the form that the authorizer reads. */
  static SecurityImage imageOf(Collection<AclBinding> acls) {
    List<MetadataRecord> records = new ArrayList<>();
    for (AclBinding acl : acls) {
      records.add(new MetadataRecord.AclAdded(new Uuid(0, records.size()), acl));
    }
    return ClusterImage.empty("").apply(records).security();
  }
}
