package io.barnabas.security.handlers;

import io.barnabas.api.Futures;
import io.barnabas.api.Handler;
import io.barnabas.api.MetadataWriter;
import io.barnabas.control.identity.NewIds;
import io.barnabas.metadata.security.CreateAcls;
import io.barnabas.net.Call;
import io.barnabas.world.Randomness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles CreateAcls. A node without an authorizer stores the ACLs of {@code ./barnabas acls};
 * while the cluster has no ACLs, other clients are refused before this handler.
 *
 * <p>An ACL with an unknown or unspecific field is refused as invalid. Kafka returns
 * UNKNOWN_SERVER_ERROR or closes the connection.
 *
 * <p>Versions 1 to 3. Version 2 has tagged fields; 3 has users as resources.
 */
final class CreateAclsHandler extends Handler<CreateAclsRequestData> {
  private final BiFunction<Call, List<AclBinding>, CompletableFuture<List<CreateAcls.Result>>>
      store;

  CreateAclsHandler(MetadataWriter writer, Randomness randomness) {
    this((_, acls) -> writer.submit(new CreateAcls(acls, () -> NewIds.generate(randomness))));
  }

  /**
   * Creates a handler that passes the valid ACLs to a function, which returns a result for each.
   */
  CreateAclsHandler(
      BiFunction<Call, List<AclBinding>, CompletableFuture<List<CreateAcls.Result>>> store) {
    super(ApiKeys.CREATE_ACLS, 1, 3);
    this.store = store;
  }

  @Override
  public void handle(CreateAclsRequestData request, Call call) {
    List<AclBinding> bindings = new ArrayList<>();
    List<Optional<CreateAcls.Result>> refused = new ArrayList<>();
    for (AclCreation creation : request.creations()) {
      try {
        AclBinding binding = binding(creation);
        // An authorizer plug-in relies on this check, which Kafka makes before it calls one.
        CreateAcls.validateName(binding.pattern());
        bindings.add(binding);
        refused.add(Optional.empty());
      } catch (IllegalArgumentException | InvalidRequestException e) {
        String reason = Optional.ofNullable(e.getMessage()).orElse("The ACL is invalid");
        refused.add(
            Optional.of(new CreateAcls.Result(Errors.INVALID_REQUEST, Optional.of(reason))));
      }
    }
    Futures.respondWithReason(
        call,
        store.apply(call, bindings),
        results -> respond(refused, results),
        (error, reason) ->
            respond(
                refused,
                Collections.nCopies(
                    bindings.size(), new CreateAcls.Result(error, Optional.of(reason)))));
  }

  private static AclBinding binding(AclCreation creation) {
    return new AclBinding(
        new ResourcePattern(
            ResourceType.fromCode(creation.resourceType()),
            creation.resourceName(),
            PatternType.fromCode(creation.resourcePatternType())),
        new AccessControlEntry(
            creation.principal(),
            creation.host(),
            AclOperation.fromCode(creation.operation()),
            AclPermissionType.fromCode(creation.permissionType())));
  }

  /** Merges the controller's results with this handler's refusals, in the order of the request. */
  private static CreateAclsResponseData respond(
      List<Optional<CreateAcls.Result>> refused, List<CreateAcls.Result> decided) {
    Iterator<CreateAcls.Result> next = decided.iterator();
    CreateAclsResponseData response = new CreateAclsResponseData();
    for (Optional<CreateAcls.Result> one : refused) {
      CreateAcls.Result result = one.isPresent() ? one.get() : next.next();
      response
          .results()
          .add(
              new AclCreationResult()
                  .setErrorCode(result.error().code())
                  .setErrorMessage(result.message().orElse("")));
    }
    return response;
  }
}
