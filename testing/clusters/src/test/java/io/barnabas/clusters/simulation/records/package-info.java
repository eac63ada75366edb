/**
 * Plain and idempotent producers, consumers, and the settings that decide which records stay. Start
 * at {@code Records}, which judges that an acknowledged record is read at its offset, once.
 */
@NullMarked
package io.barnabas.clusters.simulation.records;

import org.jspecify.annotations.NullMarked;
