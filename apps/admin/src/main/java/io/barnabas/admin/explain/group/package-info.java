/**
 * Explains a group: why its lag grows, why a partition is stuck, why it keeps rebalancing, why a
 * member gets nothing, and why records were repeated or skipped. Start at {@link
 * io.barnabas.admin.explain.group.GroupExplainer}; {@link
 * io.barnabas.admin.explain.group.GroupSurvey} applies it to all groups.
 */
@NullMarked
package io.barnabas.admin.explain.group;

import org.jspecify.annotations.NullMarked;
