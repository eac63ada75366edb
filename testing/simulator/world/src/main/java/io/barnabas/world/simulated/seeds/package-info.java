/**
 * Owns the choice of seeds: how many a test runs, and which. Start at {@link
 * io.barnabas.world.simulated.seeds.Seeds}.
 */
@NullMarked
package io.barnabas.world.simulated.seeds;

import org.jspecify.annotations.NullMarked;
