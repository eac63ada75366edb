/**
 * Bugs put into a program on purpose, to see whether its simulation finds them. All of them are in
 * one set of classes, and one at a time is active: so the JVM loads and compiles the program once.
 */
@NullMarked
package io.barnabas.world.simulated.mutation;

import org.jspecify.annotations.NullMarked;
