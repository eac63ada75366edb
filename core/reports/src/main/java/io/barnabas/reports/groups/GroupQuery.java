package io.barnabas.reports.groups;

import io.barnabas.reports.Query;

/**
 * Asks a group's coordinator for a detailed report on the group; other nodes refuse the query.
 * Needs Describe on the group.
 */
public record GroupQuery(String group) implements Query<GroupReport> {}
