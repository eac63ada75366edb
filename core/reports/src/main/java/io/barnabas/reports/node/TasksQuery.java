package io.barnabas.reports.node;

import io.barnabas.reports.Query;

/** Asks a node for the outcomes of its background tasks. Needs Describe on the cluster. */
public record TasksQuery() implements Query<TasksReport> {}
