/**
 * Makes a cluster match a declaration, and exports a cluster as one. Each kind of object has a
 * planner, which compares the declaration with the live cluster; no state is kept elsewhere. Start
 * at {@link io.barnabas.admin.apply.Plan}.
 */
@NullMarked
package io.barnabas.admin.apply;

import org.jspecify.annotations.NullMarked;
