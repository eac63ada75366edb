/**
 * Owns seeds: which ones a test runs, and the random numbers that each gives. Start at {@link
 * io.barnabas.world.simulated.seeds.Seeds}.
 */
@NullMarked
package io.barnabas.world.simulated.seeds;

import org.jspecify.annotations.NullMarked;
