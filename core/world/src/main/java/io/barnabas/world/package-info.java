/**
 * The interfaces through which Barnabas uses clocks and timers, threads, the network, disks and
 * randomness. Start at {@link io.barnabas.world.World}.
 *
 * <p>All code that waits, measures time, starts a thread, uses a file or a socket, or draws a
 * random number does so through a {@code World}. The same code can therefore run in production and
 * in a deterministic simulation:
 *
 * <pre>
 * node -- World --+-- RealWorld        a thin layer over the JDK, which ships
 *                 +-- SimulatedWorld   one thread, virtual time and a seed, for tests
 * </pre>
 *
 * <p>The locks, conditions and futures of {@code java.util.concurrent} may be used directly if the
 * wait has no timeout, because they park virtual threads, which works in both worlds. A wait with a
 * timeout must use {@link io.barnabas.world.Monitor}. A {@code synchronized} block must not contain
 * a wait. No thread may ever be interrupted, because an interrupt closes the file or socket that
 * the thread is using, for all threads.
 *
 * <p>The package also has small utilities that many modules share: counters, rate limits, and
 * limits on repeated log lines.
 */
@NullMarked
package io.barnabas.world;

import org.jspecify.annotations.NullMarked;
