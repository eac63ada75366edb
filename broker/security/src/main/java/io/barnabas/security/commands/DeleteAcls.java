package io.barnabas.security.commands;

import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Command;
import io.barnabas.metadata.Decision;
import io.barnabas.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;

/** Removes the ACLs that match any of the filters. */
public record DeleteAcls(List<AclBindingFilter> filters)
    implements Command<List<DeleteAcls.FilterResult>> {
  /**
   * The maximum size of the duplicates in a response, which repeats an ACL for each filter that
   * matches it. The rest is bounded by the number of ACLs.
   */
  private static final int MAX_REPEATED_BYTES = 4 << 20;

  /**
   * The estimated heap overhead of one matching ACL in the result and the response, without its
   * strings.
   */
  private static final int MATCH_BYTES = 100;

  public DeleteAcls {
    filters = List.copyOf(filters);
  }

  /** One result for each filter, in their order; a rule that several match is in all of them. */
  @Override
  public Decision<List<FilterResult>> decide(ClusterImage image, long nowMs) {
    Set<Uuid> removed = new LinkedHashSet<>();
    List<FilterResult> results = new ArrayList<>();
    long repeatedBytes = 0;
    for (AclBindingFilter filter : filters) {
      if (filter.isUnknown()) {
        results.add(refused(filter));
        continue;
      }
      List<AclBinding> matching = new ArrayList<>();
      for (Map.Entry<Uuid, AclBinding> acl : image.security().aclsMatching(filter).toList()) {
        matching.add(acl.getValue());
        repeatedBytes += removed.add(acl.getKey()) ? 0 : bytesOf(acl.getValue());
      }
      if (repeatedBytes > MAX_REPEATED_BYTES) {
        throw new PolicyViolationException(
            "Too many filters match the same ACLs; send them in separate requests.");
      }
      results.add(new FilterResult(Errors.NONE, Optional.empty(), matching));
    }
    List<MetadataRecord> records = new ArrayList<>();
    removed.forEach(id -> records.add(new MetadataRecord.AclRemoved(id)));
    return new Decision<>(records, results);
  }

  /**
   * Estimates the bytes that one matching ACL adds to the response, at up to three bytes per
   * character.
   */
  private static long bytesOf(AclBinding acl) {
    return MATCH_BYTES
        + 3L
            * (acl.pattern().name().length()
                + acl.entry().principal().length()
                + acl.entry().host().length());
  }

  private static FilterResult refused(AclBindingFilter filter) {
    String message =
        filter.patternFilter().isUnknown() ? "Unknown patternFilter." : "Unknown entryFilter.";
    return new FilterResult(Errors.INVALID_REQUEST, Optional.of(message), List.of());
  }

  /**
   * The result for one filter, with the rules that it removed.
   *
   * @param message why it was refused
   */
  public record FilterResult(Errors error, Optional<String> message, List<AclBinding> removed) {
    public FilterResult {
      removed = List.copyOf(removed);
    }
  }
}
