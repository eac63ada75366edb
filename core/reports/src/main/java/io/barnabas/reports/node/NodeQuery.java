package io.barnabas.reports.node;

import io.barnabas.reports.Query;

/** Asks for the state of a node. Needs Describe on the cluster. */
public record NodeQuery() implements Query<NodeReport> {}
