/**
 * Groups of all protocols: members, committed offsets and lag; offset resets and deletion. Start at
 * {@link io.barnabas.admin.groups.GroupView}.
 */
@NullMarked
package io.barnabas.admin.groups;

import org.jspecify.annotations.NullMarked;
