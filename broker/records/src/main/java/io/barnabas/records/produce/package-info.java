/**
 * Owns Produce: the checks of batches, their appends and the wait for acknowledgements. Start at
 * {@link io.barnabas.records.produce.ProduceHandler}.
 */
@NullMarked
package io.barnabas.records.produce;

import org.jspecify.annotations.NullMarked;
