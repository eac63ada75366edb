package io.barnabas.reports.mirror;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks for mirrors, and for a page of their topics by name. Needs Describe on the cluster, and
 * leaves out hidden topics and groups.
 *
 * @param topic selects one topic and its mirror
 * @param afterTopic the last name of the previous page; empty text for the first
 */
public record MirrorsQuery(Optional<String> mirror, Optional<String> topic, String afterTopic)
    implements Query<MirrorsReport> {
  public static final MirrorsQuery ALL = new MirrorsQuery(Optional.empty(), Optional.empty(), "");
}
