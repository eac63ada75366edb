package io.barnabas.security.acl;

import io.barnabas.net.RefusedRequest;
import io.barnabas.reports.clients.Refusal.Denial;
import io.barnabas.reports.clients.Refusal.DenyingAcl;
import io.barnabas.reports.clients.Refusal.Reason;
import io.barnabas.reports.clients.Refusal.Resource;
import io.barnabas.security.authorizer.Authorizer.Verdict;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Converts an ACL denial into an entry for the node's table of clients and their refused requests.
 */
final class DenialDescriber {
  private DenialDescriber() {}

  /**
   * Describes a denied operation. If the verdict allows it, the request was denied because only
   * nodes may send it.
   */
  static RefusedRequest of(
      ApiKeys api, AclOperation operation, ResourceType type, String name, Verdict verdict) {
    Optional<DenyingAcl> acl =
        verdict.rule().filter(_ -> !verdict.isAllowed()).map(DenialDescriber::acl);
    Reason reason =
        verdict.isAllowed()
            ? Reason.NOT_A_NODE
            : acl.isPresent() ? Reason.DENIED_BY_ACL : Reason.NO_ACL_ALLOWS;
    return RefusedRequest.of(api, error(type))
        .withResource(new Resource(type.name(), name))
        .withDenial(new Denial(operation.name(), reason, acl));
  }

  private static DenyingAcl acl(AclBinding rule) {
    return new DenyingAcl(
        rule.entry().principal(),
        rule.entry().host(),
        rule.entry().operation().name(),
        rule.pattern().name(),
        rule.pattern().patternType() == PatternType.PREFIXED);
  }

  static Errors error(ResourceType type) {
    return switch (type) {
      case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
      case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
      case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      case DELEGATION_TOKEN, USER -> Errors.DELEGATION_TOKEN_AUTHORIZATION_FAILED;
      case CLUSTER, ANY, UNKNOWN -> Errors.CLUSTER_AUTHORIZATION_FAILED;
    };
  }
}
