/**
 * Implements the interfaces of {@code World} with the JDK's clocks, threads, sockets, files and
 * random numbers. No other package may call these parts of the JDK. Start at {@link
 * io.barnabas.world.real.RealWorld}.
 *
 * <p>All threads are daemons, and all timers share one thread. By default, an exception that
 * escapes from a thread or a timer halts the process. File calls on virtual threads go through
 * {@code Carriers}, so that a slow disk cannot block all carrier threads.
 */
@NullMarked
package io.barnabas.world.real;

import org.jspecify.annotations.NullMarked;
