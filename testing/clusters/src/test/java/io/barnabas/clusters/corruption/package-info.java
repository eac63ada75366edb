/**
 * Tests of corrupt files in a data directory, and of the losses that an operator accepts. Start at
 * {@code DamageMatrixTest}.
 */
@NullMarked
package io.barnabas.clusters.corruption;

import org.jspecify.annotations.NullMarked;
