package io.barnabas.security.handlers;

import io.barnabas.api.MetadataWriter;
import io.barnabas.api.Route;
import io.barnabas.api.audit.Auditor;
import io.barnabas.api.plugins.AuthorizerPlugin;
import io.barnabas.control.identity.NewIds;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.security.CreateAcls;
import io.barnabas.net.Call;
import io.barnabas.net.RequestHeading;
import io.barnabas.security.commands.DeleteAcls;
import io.barnabas.security.commands.DeleteAcls.FilterResult;
import io.barnabas.world.Randomness;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;

/**
 * Passes the requests about ACLs to an authorizer plug-in, as Kafka does. A plug-in that keeps its
 * ACLs in the cluster metadata calls this class in turn. Thread-safe.
 */
record PluginAcls(
    AuthorizerPlugin plugin,
    Supplier<ClusterImage> images,
    MetadataWriter writer,
    Randomness randomness)
    implements AuthorizerPlugin.StoredAcls {
  List<Route<?>> routes(Auditor auditor) {
    return List.of(
        Route.local(new DescribeAclsHandler(plugin::listAcls)),
        Route.forwarded(new CreateAclsHandler(this::createInPlugin)).audited(auditor),
        Route.forwarded(new DeleteAclsHandler(this::deleteInPlugin)).audited(auditor));
  }

  private CompletableFuture<List<CreateAcls.Result>> createInPlugin(
      Call call, List<AclBinding> acls) {
    return plugin
        .createAcls(
            call.client().atController(), RequestHeading.of(ApiKeys.CREATE_ACLS, call), acls)
        .thenApply(results ->
            results.stream()
                .map(each ->
                    new CreateAcls.Result(
                        error(each.exception()), each.exception().map(Throwable::getMessage)))
                .toList());
  }

  private CompletableFuture<List<FilterResult>> deleteInPlugin(
      Call call, List<AclBindingFilter> filters) {
    return plugin
        .deleteAcls(
            call.client().atController(), RequestHeading.of(ApiKeys.DELETE_ACLS, call), filters)
        .thenApply(results -> results.stream().map(PluginAcls::filterResult).toList());
  }

  /**
   * Converts the result for one filter. If one of its ACLs was not deleted, the filter has that
   * error.
   */
  private static FilterResult filterResult(AclDeleteResult result) {
    Collection<AclBindingDeleteResult> matches = result.aclBindingDeleteResults();
    Optional<ApiException> failure =
        result
            .exception()
            .or(() -> matches.stream().flatMap(each -> each.exception().stream()).findFirst());
    return new FilterResult(
        error(failure),
        failure.map(Throwable::getMessage),
        matches.stream()
            .filter(each -> each.exception().isEmpty())
            .map(AclBindingDeleteResult::aclBinding)
            .toList());
  }

  private static Errors error(Optional<ApiException> failure) {
    return failure.map(Errors::forException).orElse(Errors.NONE);
  }

  @Override
  public Map<Uuid, AclBinding> current() {
    return images.get().security().acls();
  }

  @Override
  public CompletableFuture<List<AclCreateResult>> create(List<AclBinding> acls) {
    return writer
        .submit(new CreateAcls(acls, () -> NewIds.generate(randomness)))
        .thenApply(results ->
            results.stream()
                .map(each ->
                    each.error() == Errors.NONE
                        ? AclCreateResult.SUCCESS
                        : new AclCreateResult(each.error().exception(each.message().orElse(null))))
                .toList());
  }

  @Override
  public CompletableFuture<List<AclDeleteResult>> delete(List<AclBindingFilter> filters) {
    return writer
        .submit(new DeleteAcls(filters))
        .thenApply(results ->
            results.stream()
                .map(each ->
                    each.error() == Errors.NONE
                        ? new AclDeleteResult(
                            each.removed().stream().map(AclBindingDeleteResult::new).toList())
                        : new AclDeleteResult(each.error().exception(each.message().orElse(null))))
                .toList());
  }
}
