/**
 * The clock, the threads and the sockets of views and operations, which a simulation replaces.
 * Start at {@link io.barnabas.admin.world.AdminWorld}.
 */
@NullMarked
package io.barnabas.admin.world;

import org.jspecify.annotations.NullMarked;
