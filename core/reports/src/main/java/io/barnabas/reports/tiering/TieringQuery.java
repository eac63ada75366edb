package io.barnabas.reports.tiering;

import io.barnabas.reports.Query;
import java.util.Optional;

/**
 * Asks a node for the tiered partitions that it leads. Topics that the caller may not describe are
 * left out.
 *
 * @param topic empty for all topics
 */
public record TieringQuery(Optional<String> topic) implements Query<TieringReport> {}
