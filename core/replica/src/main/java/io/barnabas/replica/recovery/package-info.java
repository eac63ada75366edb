/**
 * What a replica does about a log that may have lost records.
 *
 * <p>Owns the decision whether a replica is served, truncated, repaired, copied again or kept
 * offline, and carries it out. Start at {@link io.barnabas.replica.recovery.RecoveryTable}, which
 * has every case in one table.
 */
@NullMarked
package io.barnabas.replica.recovery;

import org.jspecify.annotations.NullMarked;
