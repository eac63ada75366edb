/**
 * What only a group's coordinator knows: the causes of its rebalances, the members that it waits
 * for, and its lag over the last hour. Start at {@link io.barnabas.reports.groups.GroupReport} and
 * {@link io.barnabas.reports.groups.GroupEvent}.
 */
@NullMarked
package io.barnabas.reports.groups;

import org.jspecify.annotations.NullMarked;
