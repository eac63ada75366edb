/**
 * Records the successes and failures of a node's background work, for reports and metrics.
 *
 * <p>Each module declares a {@link io.barnabas.world.tasks.BackgroundTask} for every kind of such
 * work, and reports each attempt to the task's {@link io.barnabas.world.tasks.TaskStatus} on the
 * node's {@link io.barnabas.world.tasks.TaskBoard}. This package runs nothing and has no threads.
 * Each status has its own lock, which is never held during I/O, and keeps a bounded number of
 * failures.
 */
@NullMarked
package io.barnabas.world.tasks;

import org.jspecify.annotations.NullMarked;
