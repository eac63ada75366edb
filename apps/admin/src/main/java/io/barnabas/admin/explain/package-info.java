/**
 * What an explanation is made of: findings with their causes and remedies, facts, recent events,
 * and what could not be known. Each subpackage explains one subject, with pure functions over what
 * the nodes report. Start at {@link io.barnabas.admin.explain.Explanation}.
 */
@NullMarked
package io.barnabas.admin.explain;

import org.jspecify.annotations.NullMarked;
