/**
 * Server-side assignors, which divide a group's subscribed partitions among its members as pure
 * functions. Start at {@link io.barnabas.groups.assignor.Assignor}. Each partition of a subscribed
 * topic goes to exactly one of its subscribers.
 */
@NullMarked
package io.barnabas.groups.assignor;

import org.jspecify.annotations.NullMarked;
