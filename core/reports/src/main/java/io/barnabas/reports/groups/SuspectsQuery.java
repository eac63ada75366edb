package io.barnabas.reports.groups;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks a node which of its groups may have a problem. A coordinator does not see fetches, so it
 * only picks the groups that are worth an examination.
 *
 * @param search as in {@link GroupsQuery}, and so is the topic
 * @param withUnused whether to include the groups whose only sign is {@link
 *     SuspectsReport.Sign#UNUSED}
 */
public record SuspectsQuery(Optional<String> search, Optional<String> topic, boolean withUnused)
    implements Query<SuspectsReport> {
  public static final SuspectsQuery ALL =
      new SuspectsQuery(Optional.empty(), Optional.empty(), false);
}
