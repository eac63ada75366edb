package io.barnabas.reports.mirror;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks for mirrors, and for a page of their topics sorted by name. Needs Describe on the cluster,
 * and omits topics and groups that the caller may not describe.
 *
 * @param topic selects one topic and its mirror
 * @param afterTopic the last topic name of the previous page; an empty string for the first page
 */
public record MirrorsQuery(Optional<String> mirror, Optional<String> topic, String afterTopic)
    implements Query<MirrorsReport> {
  public static final MirrorsQuery ALL = new MirrorsQuery(Optional.empty(), Optional.empty(), "");
}
