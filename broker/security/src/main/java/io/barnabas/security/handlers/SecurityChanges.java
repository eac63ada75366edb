package io.barnabas.security.handlers;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

/** Lists changed passwords and ACLs for the audit. */
final class SecurityChanges implements Auditor {
  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return switch (response) {
      case AlterUserScramCredentialsResponseData it ->
          passwords((AlterUserScramCredentialsRequestData) request, it);

      case CreateAclsResponseData it -> {
        List<AclCreation> asked = ((CreateAclsRequestData) request).creations();
        yield IntStream.range(0, Math.min(it.results().size(), asked.size()))
            .mapToObj(
                i -> new Change(Deed.CREATE, acl(asked.get(i)), it.results().get(i).errorCode()));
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

  /** Returns one audit entry for each user whose SCRAM credentials the request sets or deletes. */
  private static Stream<Change> passwords(
      AlterUserScramCredentialsRequestData request,
      AlterUserScramCredentialsResponseData response) {
    Set<String> given =
        request.upsertions().stream().map(each -> each.name()).collect(Collectors.toSet());
    return response.results().stream()
        .map(each ->
            new Change(
                given.contains(each.user()) ? Deed.SET_PASSWORD : Deed.DELETE_PASSWORD,
                "user " + each.user(),
                each.errorCode()));
  }

  private static Stream<Change> deleted(DeleteAclsFilter filter, DeleteAclsFilterResult result) {
    return result.errorCode() == 0
        ? result.matchingAcls().stream()
            .map(each -> new Change(Deed.DELETE, acl(each), each.errorCode()))
        : Stream.of(new Change(Deed.DELETE, acl(filter), result.errorCode()));
  }

  private static String acl(AclCreation acl) {
    return acl(
        new Acls.Pattern(acl.resourceType(), acl.resourceName(), acl.resourcePatternType()),
        new Acls.Entry(acl.principal(), acl.host(), acl.operation(), acl.permissionType()));
  }

  private static String acl(DeleteAclsMatchingAcl acl) {
    return acl(
        new Acls.Pattern(acl.resourceType(), acl.resourceName(), acl.patternType()),
        new Acls.Entry(acl.principal(), acl.host(), acl.operation(), acl.permissionType()));
  }

  private static String acl(DeleteAclsFilter filter) {
    return acl(
        new Acls.Pattern(
            filter.resourceTypeFilter(), filter.resourceNameFilter(), filter.patternTypeFilter()),
        new Acls.Entry(
            filter.principalFilter(),
            filter.hostFilter(),
            filter.operation(),
            filter.permissionType()));
  }

  private static String acl(Acls.Pattern pattern, Acls.Entry entry) {
    return Change.acl(Acls.filter(pattern, entry));
  }
}
