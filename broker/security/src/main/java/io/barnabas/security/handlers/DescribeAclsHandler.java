package io.barnabas.security.handlers;

import io.barnabas.api.Handler;
import io.barnabas.control.FutureFailures;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * Handles DescribeAcls, which lists the ACLs that match a filter. A filter of an unknown kind is
 * refused, where Kafka closes the connection.
 *
 * <p>Versions 1 to 3. Version 2 has tagged fields; 3 has users as resources.
 */
final class DescribeAclsHandler extends Handler<DescribeAclsRequestData> {
  private final Function<AclBindingFilter, CompletableFuture<List<AclBinding>>> store;

  DescribeAclsHandler(Supplier<ClusterImage> images) {
    this(filter ->
        CompletableFuture.completedFuture(
            images.get().security().aclsMatching(filter).map(Map.Entry::getValue).toList()));
  }

  /** Creates a handler that gets the matching ACLs from a function. */
  DescribeAclsHandler(Function<AclBindingFilter, CompletableFuture<List<AclBinding>>> store) {
    super(ApiKeys.DESCRIBE_ACLS, 1, 3);
    this.store = store;
  }

  @Override
  public void handle(DescribeAclsRequestData request, Call call) {
    AclBindingFilter filter =
        Acls.filter(
            new Acls.Pattern(
                request.resourceTypeFilter(),
                request.resourceNameFilter(),
                request.patternTypeFilter()),
            new Acls.Entry(
                request.principalFilter(),
                request.hostFilter(),
                request.operation(),
                request.permissionType()));
    DescribeAclsResponseData response = new DescribeAclsResponseData();
    if (filter.isUnknown()) {
      call.respond(
          response
              .setErrorCode(Errors.INVALID_REQUEST.code())
              .setErrorMessage("The filter is of a kind that this node does not know."));
      return;
    }
    var _ =
        store
            .apply(filter)
            .whenComplete((acls, failure) -> {
              if (failure == null) {
                addByResource(acls, response);
              } else {
                Throwable cause = FutureFailures.cause(failure);
                response
                    .setErrorCode(Errors.forException(cause).code())
                    .setErrorMessage(cause.getMessage());
              }
              call.respond(response);
            });
  }

  private static void addByResource(List<AclBinding> acls, DescribeAclsResponseData response) {
    Map<ResourcePattern, List<AclDescription>> found = new LinkedHashMap<>();
    acls.forEach(binding ->
        found
            .computeIfAbsent(binding.pattern(), _ -> new ArrayList<>())
            .add(description(binding.entry())));
    found.forEach((pattern, entries) -> response.resources().add(resource(pattern, entries)));
  }

  private static AclDescription description(AccessControlEntry entry) {
    return new AclDescription()
        .setPrincipal(entry.principal())
        .setHost(entry.host())
        .setOperation(entry.operation().code())
        .setPermissionType(entry.permissionType().code());
  }

  private static DescribeAclsResource resource(ResourcePattern pattern, List<AclDescription> acls) {
    return new DescribeAclsResource()
        .setResourceType(pattern.resourceType().code())
        .setResourceName(pattern.name())
        .setPatternType(pattern.patternType().code())
        .setAcls(acls);
  }
}
