/**
 * The interfaces to the world outside: clocks and timers, threads, network, disk and randomness.
 *
 * <p>All code of Barnabas that waits, measures time, starts a thread, uses a file or a socket, or
 * draws a random number does so through {@link io.barnabas.world.World}. {@link
 * io.barnabas.world.real.RealWorld} is the thin layer over the JDK that ships. The simulated world,
 * a test-support module, runs the same code on one thread, from a seed.
 *
 * <p>Untimed {@code java.util.concurrent} locks, conditions and futures may be used directly: they
 * park virtual threads, which both worlds can run. Timed waits must use {@link
 * io.barnabas.world.Monitor}. {@code synchronized} must not enclose a wait. No thread may ever be
 * interrupted: an interrupt closes the file or socket that the thread is using, for all threads.
 *
 * <p>Start at {@link io.barnabas.world.World}.
 */
@NullMarked
package io.barnabas.world;

import org.jspecify.annotations.NullMarked;
