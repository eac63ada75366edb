package io.barnabas.metadata.security;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.ErrorMessages;
import io.barnabas.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The command that adds ACLs, each decided separately. An ACL that already exists is not added
 * again.
 *
 * @param newIds supplies an ID for each new ACL
 */
public record CreateAcls(List<AclBinding> bindings, Supplier<Uuid> newIds)
    implements Command<List<CreateAcls.Result>> {
  public CreateAcls {
    bindings = List.copyOf(bindings);
  }

  /** Validates and adds the ACLs, and responds with one result for each, in the same order. */
  @Override
  public Decision<List<Result>> decide(ClusterImage image, long nowMs) {
    Set<AclBinding> added = new HashSet<>();
    List<MetadataRecord> records = new ArrayList<>();
    List<Result> results = new ArrayList<>();
    for (AclBinding binding : bindings) {
      try {
        validate(binding);
        if (!image.security().hasAcl(binding) && added.add(binding)) {
          records.add(new MetadataRecord.AclAdded(newIds.get(), binding));
        }
        results.add(new Result(Errors.NONE, Optional.empty()));
      } catch (ApiException e) {
        results.add(
            new Result(Errors.forException(e), Optional.ofNullable(ErrorMessages.messageOf(e))));
      }
    }
    return new Decision<>(records, results);
  }

  /** Throws an InvalidRequestException if no resource of the pattern's type can have its name. */
  public static void validateName(ResourcePattern pattern) {
    if (pattern.name().isEmpty()) {
      throw new InvalidRequestException("Invalid empty resource name");
    }
    if (pattern.resourceType() == ResourceType.CLUSTER
        && !pattern.name().equals(Resource.CLUSTER_NAME)) {
      throw new InvalidRequestException(
          "The only valid name for the CLUSTER resource is " + Resource.CLUSTER_NAME);
    }
  }

  private static void validate(AclBinding binding) {
    // Kafka's client library already refuses the filter-only values ANY and MATCH.
    if (binding.isUnknown()) {
      throw new InvalidRequestException("The ACL is of a kind that the controller does not know");
    }
    validateName(binding.pattern());
    if (!binding.entry().principal().contains(":")) {
      throw new InvalidRequestException(
          ("Could not parse principal from `%s` (no colon is present separating the principal type"
                  + " from the principal name)")
              .formatted(binding.entry().principal()));
    }
    HostPatterns.validate(binding.entry().host());
  }

  /**
   * The result of creating one ACL.
   *
   * @param message why it was refused; empty on success
   */
  public record Result(Errors error, Optional<String> message) {}
}
