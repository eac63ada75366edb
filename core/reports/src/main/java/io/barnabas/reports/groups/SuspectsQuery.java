package io.barnabas.reports.groups;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks a node which of its groups may have a problem. A coordinator does not see fetches, so it
 * only selects the groups that are worth examining.
 *
 * @param search selects the groups whose ID contains this text, ignoring case
 * @param topic selects the groups that subscribe to this topic, or have committed offsets for it
 * @param withUnused whether to include the groups whose only sign is {@link
 *     SuspectsReport.Sign#UNUSED}
 */
public record SuspectsQuery(Optional<String> search, Optional<String> topic, boolean withUnused)
    implements Query<SuspectsReport> {
  public static final SuspectsQuery ALL =
      new SuspectsQuery(Optional.empty(), Optional.empty(), false);
}
