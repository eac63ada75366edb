/**
 * Owns the thin layer over the JDK that ships: real clocks, threads, sockets, files and randomness.
 * No other package may call these parts of the JDK. Start at {@link
 * io.barnabas.world.real.RealWorld}.
 */
@NullMarked
package io.barnabas.world.real;

import org.jspecify.annotations.NullMarked;
