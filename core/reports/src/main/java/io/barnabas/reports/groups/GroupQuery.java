package io.barnabas.reports.groups;

import io.barnabas.reports.Query;

/** Asks a group's coordinator; other nodes refuse. Needs Describe on the group. */
public record GroupQuery(String group) implements Query<GroupReport> {}
