/**
 * Tools for code that several threads run. Start at {@link
 * io.barnabas.world.concurrent.BoundedExecutor}, which runs blocking tasks on platform threads. The
 * JDK's executors cannot be used, because their threads and timeouts would escape the simulation.
 *
 * <p>{@link io.barnabas.world.concurrent.Defects} decides which unexpected exceptions a node
 * survives. The package also has a lock, and a timer for recurring tasks. All classes are
 * thread-safe.
 */
@NullMarked
package io.barnabas.world.concurrent;

import org.jspecify.annotations.NullMarked;
