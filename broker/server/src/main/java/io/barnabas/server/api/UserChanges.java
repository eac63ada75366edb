package io.barnabas.server.api;

import io.barnabas.server.api.Change.Deed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/** Lists the {@link Changes} of users, their passwords, quotas and access rules. */
final class UserChanges {
  /** More than there are kinds of quotas. */
  private static final int MAX_QUOTAS = 10;

  private UserChanges() {}

  static Stream<Change> of(ApiMessage request, ApiMessage answer) {
    return switch (answer) {
      case AlterUserScramCredentialsResponseData it ->
          passwords((AlterUserScramCredentialsRequestData) request, it);
      case AlterClientQuotasResponseData it -> quotas((AlterClientQuotasRequestData) request, it);
      case CreateAclsResponseData it -> {
        List<AclCreation> asked = ((CreateAclsRequestData) request).creations();
        yield IntStream.range(0, Math.min(it.results().size(), asked.size()))
            .mapToObj(
                i -> new Change(Deed.CREATE, rule(asked.get(i)), it.results().get(i).errorCode()));
      }
      case DeleteAclsResponseData it -> {
        List<DeleteAclsFilter> asked = ((DeleteAclsRequestData) request).filters();
        yield IntStream.range(0, Math.min(it.filterResults().size(), asked.size()))
            .boxed()
            .flatMap(i -> deleted(asked.get(i), it.filterResults().get(i)));
      }
      default -> Stream.empty();
    };
  }

  /** One result stands for all changes of one user's passwords. */
  private static Stream<Change> passwords(
      AlterUserScramCredentialsRequestData request, AlterUserScramCredentialsResponseData answer) {
    Set<String> given =
        request.upsertions().stream().map(each -> each.name()).collect(Collectors.toSet());
    return answer.results().stream()
        .map(
            each ->
                new Change(
                    given.contains(each.user()) ? Deed.SET_PASSWORD : Deed.DELETE_PASSWORD,
                    "user " + each.user(),
                    each.errorCode()));
  }

  private static Stream<Change> quotas(
      AlterClientQuotasRequestData request, AlterClientQuotasResponseData answer) {
    Map<Set<String>, List<OpData>> asked = new HashMap<>();
    for (var entry : request.entries()) {
      asked.putIfAbsent(
          entry.entity().stream()
              .map(part -> part(part.entityType(), part.entityName()))
              .collect(Collectors.toSet()),
          entry.ops());
    }
    return answer.entries().stream()
        .map(
            each -> {
              List<String> parts =
                  each.entity().stream()
                      .map(part -> part(part.entityType(), part.entityName()))
                      .toList();
              return new Change(
                  Deed.CHANGE_QUOTAS,
                  String.join(" and ", parts),
                  values(asked.getOrDefault(Set.copyOf(parts), List.of())),
                  Errors.forCode(each.errorCode()));
            });
  }

  private static String values(List<OpData> ops) {
    return ops.isEmpty()
        ? ""
        : ops.stream()
            .limit(MAX_QUOTAS)
            .map(
                op -> Change.shortened(op.key()) + (op.remove() ? " removed" : " to " + number(op)))
            .collect(Collectors.joining(", ", ": ", ""));
  }

  private static String number(OpData op) {
    long whole = (long) op.value();
    return (double) whole == op.value() ? Long.toString(whole) : Double.toString(op.value());
  }

  /** A null name stands for the default quota. */
  private static String part(String type, @Nullable String name) {
    return "%s %s".formatted(type, name == null ? "(default)" : name);
  }

  private static Stream<Change> deleted(DeleteAclsFilter filter, DeleteAclsFilterResult result) {
    return result.errorCode() == 0
        ? result.matchingAcls().stream()
            .map(each -> new Change(Deed.DELETE, rule(each), each.errorCode()))
        : Stream.of(new Change(Deed.DELETE, rule(filter), result.errorCode()));
  }

  private static String rule(AclCreation rule) {
    return rule(
        new Acls.Pattern(rule.resourceType(), rule.resourceName(), rule.resourcePatternType()),
        new Acls.Entry(rule.principal(), rule.host(), rule.operation(), rule.permissionType()));
  }

  private static String rule(DeleteAclsMatchingAcl rule) {
    return rule(
        new Acls.Pattern(rule.resourceType(), rule.resourceName(), rule.patternType()),
        new Acls.Entry(rule.principal(), rule.host(), rule.operation(), rule.permissionType()));
  }

  private static String rule(DeleteAclsFilter filter) {
    return rule(
        new Acls.Pattern(
            filter.resourceTypeFilter(), filter.resourceNameFilter(), filter.patternTypeFilter()),
        new Acls.Entry(
            filter.principalFilter(),
            filter.hostFilter(),
            filter.operation(),
            filter.permissionType()));
  }

  /** A rule such as "rule ALLOW User:bob READ PREFIXED TOPIC orders from 10.0.0.7". */
  private static String rule(Acls.Pattern pattern, Acls.Entry entry) {
    PatternType kind = PatternType.fromCode(pattern.patternType());
    return "rule %s %s %s %s%s %s%s"
        .formatted(
            AclPermissionType.fromCode(entry.permissionType()),
            any(entry.principal()),
            AclOperation.fromCode(entry.operation()),
            kind == PatternType.LITERAL ? "" : kind + " ",
            ResourceType.fromCode(pattern.resourceType()),
            any(pattern.name()),
            "*".equals(entry.host()) ? "" : " from " + any(entry.host()));
  }

  private static String any(@Nullable String text) {
    return text == null ? "ANY" : text;
  }
}
