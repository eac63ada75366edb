/**
 * How the partitions that a group reads are shared out among its members, as pure functions. Start
 * at {@link io.barnabas.groups.assignor.Assignor}. Promises that each partition goes to one
 * subscribed member, and to none only if no member has subscribed to its topic.
 */
@NullMarked
package io.barnabas.groups.assignor;

import org.jspecify.annotations.NullMarked;
