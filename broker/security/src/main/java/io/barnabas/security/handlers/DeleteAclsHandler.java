package io.barnabas.security.handlers;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.net.Call;
import io.barnabas.security.commands.DeleteAcls;
import io.barnabas.security.commands.DeleteAcls.FilterResult;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Handles DeleteAcls, which removes the ACLs that match filters. A filter of an unknown kind is
 * refused, where Kafka may close the connection.
 *
 * <p>Versions 1 to 3. Version 2 has tagged fields; 3 has users as resources.
 */
final class DeleteAclsHandler extends Handler<DeleteAclsRequestData> {
  private final BiFunction<Call, List<AclBindingFilter>, CompletableFuture<List<FilterResult>>>
      store;

  DeleteAclsHandler(MetadataWriter writer) {
    this((_, filters) -> writer.submit(new DeleteAcls(filters)));
  }

  /** Creates a handler that passes the filters to a function, which returns a result for each. */
  DeleteAclsHandler(
      BiFunction<Call, List<AclBindingFilter>, CompletableFuture<List<FilterResult>>> store) {
    super(ApiKeys.DELETE_ACLS, 1, 3);
    this.store = store;
  }

  @Override
  public void handle(DeleteAclsRequestData request, Call call) {
    List<AclBindingFilter> filters =
        request.filters().stream().map(DeleteAclsHandler::filter).toList();
    Futures.respondWithReason(
        call,
        store.apply(call, filters),
        DeleteAclsHandler::toResponse,
        (error, reason) ->
            toResponse(
                Collections.nCopies(
                    filters.size(), new FilterResult(error, Optional.of(reason), List.of()))));
  }

  private static AclBindingFilter filter(DeleteAclsFilter filter) {
    return Acls.filter(
        new Acls.Pattern(
            filter.resourceTypeFilter(), filter.resourceNameFilter(), filter.patternTypeFilter()),
        new Acls.Entry(
            filter.principalFilter(),
            filter.hostFilter(),
            filter.operation(),
            filter.permissionType()));
  }

  private static DeleteAclsResponseData toResponse(List<FilterResult> results) {
    return new DeleteAclsResponseData()
        .setFilterResults(
            results.stream()
                .map(result ->
                    new DeleteAclsFilterResult()
                        .setErrorCode(result.error().code())
                        .setErrorMessage(result.message().orElse(null))
                        .setMatchingAcls(
                            result.removed().stream().map(DeleteAclsHandler::removed).toList()))
                .toList());
  }

  private static DeleteAclsMatchingAcl removed(AclBinding binding) {
    return new DeleteAclsMatchingAcl()
        .setResourceType(binding.pattern().resourceType().code())
        .setResourceName(binding.pattern().name())
        .setPatternType(binding.pattern().patternType().code())
        .setPrincipal(binding.entry().principal())
        .setHost(binding.entry().host())
        .setOperation(binding.entry().operation().code())
        .setPermissionType(binding.entry().permissionType().code());
  }
}
