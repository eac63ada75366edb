package io.barnabas.mirror.control;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.MetadataRecord;
import io.barnabas.metadata.MirrorStatus.Kind;
import io.barnabas.metadata.MirrorStatus.Note;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.mirror.commands.FollowAcls;
import io.barnabas.mirror.commands.FollowQuotas;
import io.barnabas.mirror.commands.MirrorRules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Copies the source cluster's ACLs and quotas, and reports its SCRAM users that this cluster lacks.
 */
record AccessFollower(TargetCluster target, SourceCluster source) {
  private static final int ACLS_VERSION = 3;
  private static final int QUOTAS_VERSION = 1;
  private static final int USERS_VERSION = 0;

  void copyAcls(Consumer<Note> notes) throws IOException {
    boolean followsAll = copiesAllAclsAndQuotas();
    if (!followsAll) {
      if (!target.mirror().copiesAccess() || readOnlyTopics().isEmpty()) {
        return;
      }
      notes.accept(
          new Note(
              Kind.ACL,
              "",
              "Since the first promotion, only ACLs that name a read-only topic follow,"
                  + " and no quotas."));
    }
    var request =
        new DescribeAclsRequestData()
            .setResourceTypeFilter(ResourceType.ANY.code())
            .setResourceNameFilter(null)
            .setPatternTypeFilter(PatternType.ANY.code())
            .setPrincipalFilter(null)
            .setHostFilter(null)
            .setOperation(AclOperation.ANY.code())
            .setPermissionType(AclPermissionType.ANY.code());
    var response =
        source
            .client()
            .callAny(
                DescribeAclsResponseData.class, ApiKeys.DESCRIBE_ACLS, ACLS_VERSION, _ -> request);
    if (response.errorCode() == Errors.SECURITY_DISABLED.code()) {
      return;
    }
    if (!SourceCluster.isGranted(response.errorCode(), "its ACLs")) {
      notes.accept(new Note(Kind.ACL, "", "ACLs need Describe on the source cluster."));
      return;
    }
    List<AclBinding> acls;
    try {
      acls = DescribeAclsResponse.aclBindings(response.resources());
    } catch (IllegalArgumentException e) {
      throw new IOException("The source lists an invalid ACL.", e);
    }
    List<AclBinding> wanted =
        new ArrayList<>(acls.stream().filter(acl -> isWanted(acl.pattern())).toList());
    if (followsAll) {
      removeOverlyBroadAcls(wanted, notes);
    }
    Set<String> readOnly = readOnlyTopics();
    Predicate<ResourcePattern> scope =
        pattern -> followsAll || (namesOneTopic(pattern) && readOnly.contains(pattern.name()));
    target
        .submitAndWait(new FollowAcls(target.mirror().name(), wanted, scope, target::newId))
        .forEach(notes);
  }

  /**
   * Leaves out each new ACL whose prefix or wildcard would grant access to this cluster's own
   * resources. An ACL that this cluster already has stays, so that its users keep working.
   */
  private void removeOverlyBroadAcls(List<AclBinding> acls, Consumer<Note> notes) {
    ClusterImage image = target.image();
    Set<AclBinding> present = new HashSet<>(image.security().acls().values());
    Set<Uuid> copies = target.topics().keySet();
    NavigableSet<String> others = new TreeSet<>();
    image
        .topicIds()
        .forEach((name, id) -> {
          if (!copies.contains(id) && !MirrorRules.isInternal(name)) {
            others.add(name);
          }
        });
    Predicate<AclBinding> overreaches =
        acl -> !present.contains(acl) && wildcardGrantsAccessToAny(acl, others);
    acls.stream()
        .filter(overreaches)
        .forEach(acl ->
            notes.accept(
                FollowAcls.note(
                    acl,
                    "It also covers this cluster's own topics or their clients. If that is"
                        + " intended, create it here.")));
    acls.removeIf(overreaches);
  }

  private static boolean wildcardGrantsAccessToAny(AclBinding acl, NavigableSet<String> topics) {
    ResourcePattern pattern = acl.pattern();
    if (acl.entry().permissionType() != AclPermissionType.ALLOW || namesOneTopic(pattern)) {
      return false;
    }
    if (pattern.resourceType() != ResourceType.TOPIC) {
      // The metadata lists neither groups nor transactional IDs, so a prefix cannot be judged.
      return (pattern.resourceType() == ResourceType.GROUP
              || pattern.resourceType() == ResourceType.TRANSACTIONAL_ID)
          && pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE)
          && !topics.isEmpty();
    }
    String prefix = pattern.patternType() == PatternType.PREFIXED ? pattern.name() : "";
    String first = topics.ceiling(prefix);
    return first != null && first.startsWith(prefix);
  }

  Set<String> readOnlyTopics() {
    return target.topics().values().stream()
        .filter(MirrorTopic::isReadOnly)
        .map(MirrorTopic::name)
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether all ACLs and quotas are still copied. That ends with the first promotion, so
   * that dismantling the source cannot lock out this cluster's producers.
   */
  private boolean copiesAllAclsAndQuotas() {
    return target.mirror().copiesAccess()
        && target.topics().values().stream().allMatch(MirrorTopic::isReadOnly);
  }

  /**
   * Returns whether the ACLs of a resource pattern are copied. An ACL that names a single topic is
   * copied only if the mirror copies that topic.
   */
  private boolean isWanted(ResourcePattern pattern) {
    if (!namesOneTopic(pattern)) {
      return true;
    }
    ClusterImage image = target.image();
    Uuid id = image.topicIds().get(pattern.name());
    return id == null
        ? source.selects(pattern.name())
        : image
            .mirrors()
            .topic(id)
            .filter(topic -> topic.mirror().equals(target.mirror().name()))
            .isPresent();
  }

  private static boolean namesOneTopic(ResourcePattern pattern) {
    return pattern.resourceType() == ResourceType.TOPIC
        && pattern.patternType() == PatternType.LITERAL
        && !pattern.name().equals(ResourcePattern.WILDCARD_RESOURCE);
  }

  void copyQuotas(Consumer<Note> notes) throws IOException {
    if (!copiesAllAclsAndQuotas()) {
      return;
    }
    var response =
        source
            .client()
            .callAny(
                DescribeClientQuotasResponseData.class,
                ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                QUOTAS_VERSION,
                _ -> new DescribeClientQuotasRequestData());
    if (!SourceCluster.isGranted(response.errorCode(), "its quotas")
        || response.entries() == null) {
      notes.accept(new Note(Kind.QUOTA, "", "Quotas need DescribeConfigs on the source cluster."));
      return;
    }
    Map<ClientQuotaEntity, Map<String, Double>> quotas = new HashMap<>();
    for (var entry : response.entries()) {
      Map<String, String> entity = new HashMap<>();
      entry.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
      Map<String, Double> values = new HashMap<>();
      entry.values().forEach(each -> values.put(each.key(), each.value()));
      quotas.put(new ClientQuotaEntity(entity), values);
    }
    target.submitAndWait(new FollowQuotas(target.mirror().name(), quotas)).forEach(notes);
  }

  void reportMissingUsers(Consumer<Note> notes) throws IOException {
    var response =
        source
            .client()
            .callAny(
                DescribeUserScramCredentialsResponseData.class,
                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                USERS_VERSION,
                _ -> new DescribeUserScramCredentialsRequestData());
    if (!SourceCluster.isGranted(response.errorCode(), "its SCRAM users")) {
      notes.accept(
          new Note(
              Kind.USER,
              "",
              "SCRAM users are not copied. Listing them needs Describe on the source cluster."));
      return;
    }
    for (var user : response.results()) {
      for (var credential : user.credentialInfos()) {
        ScramMechanism mechanism = ScramMechanism.fromType(credential.mechanism());
        if (!target
            .image()
            .security()
            .scramCredentials()
            .containsKey(new MetadataRecord.ScramUser(user.user(), mechanism))) {
          notes.accept(
              new Note(
                  Kind.USER,
                  user.user(),
                  "Its %s password cannot be read at the source. Set it here."
                      .formatted(mechanism.mechanismName())));
        }
      }
    }
  }
}
