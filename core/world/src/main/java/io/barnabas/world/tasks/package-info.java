/**
 * The outcomes of a node's background work. Start with {@link
 * io.barnabas.world.tasks.BackgroundTask}, which lists the tasks.
 */
@NullMarked
package io.barnabas.world.tasks;

import org.jspecify.annotations.NullMarked;
