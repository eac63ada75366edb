package io.barnabas.schemas.rest;

import io.barnabas.api.AccessChecks;
import io.barnabas.net.Access;
import io.barnabas.schemas.state.SchemaIndex.Identified;
import io.barnabas.schemas.state.Subject;
import io.barnabas.schemas.state.VersionKey;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Applies the ACLs of topics to subjects, for which Kafka has no resource type. */
public record SubjectAcls(Access access) {
  private static final List<String> SUFFIXES = List.of("-value", "-key");

  /**
   * The topic of T-key and T-value is T, in any context. Any other subject counts as a topic of its
   * own name.
   */
  public static String topicOf(String subject) {
    String name = Subject.of(subject).name();
    for (String suffix : SUFFIXES) {
      if (name.endsWith(suffix) && name.length() > suffix.length()) {
        return name.substring(0, name.length() - suffix.length());
      }
    }
    return name;
  }

  /**
   * Throws a DENIED error unless the client may perform the operation on the subject's topic. The
   * message omits the context, because the client may not have named it.
   */
  void require(AclOperation operation, String subject) {
    if (!access.allows(operation, ResourceType.TOPIC, topicOf(subject))) {
      throw ErrorCode.DENIED.because(
          "This request for the subject '%s' needs an ACL that allows %s on the topic '%s'.",
          Subject.of(subject).name(), operation, topicOf(subject));
    }
  }

  void requireClusterConfigs() {
    if (!access.allowsOnCluster(AclOperation.ALTER_CONFIGS)) {
      throw ErrorCode.DENIED.because(
          "This request needs an ACL that allows ALTER_CONFIGS on the cluster.");
    }
  }

  boolean mayDescribe(String subject) {
    return AccessChecks.showsTopic(access, topicOf(subject));
  }

  /**
   * Returns whether an ACL explicitly denies DESCRIBE on the subject's topic. That overrides the
   * permission to read a readable schema's references.
   */
  public boolean denies(String subject) {
    return access.denies(AclOperation.DESCRIBE, ResourceType.TOPIC, topicOf(subject));
  }

  /** Whether the client may consume or produce with the subject's schemas. */
  boolean mayReadOrWrite(String subject) {
    return access.wouldAllow(AclOperation.READ, ResourceType.TOPIC, topicOf(subject))
        || access.wouldAllow(AclOperation.WRITE, ResourceType.TOPIC, topicOf(subject));
  }

  boolean mayDescribe(Identified schema) {
    return schema.usedBy().stream().map(VersionKey::subject).anyMatch(this::mayDescribe);
  }

  /**
   * Returns the first of the schemas that is used by a subject which the client may describe, or
   * throws a DENIED error.
   */
  Identified requireFirstReadable(List<Identified> schemas) {
    for (Identified each : schemas) {
      if (mayDescribe(each)) {
        return each;
      }
    }
    // Only the node's log and the audit name the subject.
    String subject = schemas.getFirst().usedBy().first().subject();
    if (!access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topicOf(subject))) {
      throw ErrorCode.DENIED.because(
          "This schema needs an ACL that allows DESCRIBE on the topic of one of its subjects.");
    }
    return schemas.getFirst();
  }
}
