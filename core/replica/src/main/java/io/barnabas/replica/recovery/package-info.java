/**
 * Decides what a broker does with a replica whose log may have lost records, and carries that out.
 * The replica is served, truncated, repaired, copied again or kept offline. Start at {@link
 * io.barnabas.replica.recovery.RecoveryTable}, which has every case in one table.
 *
 * <pre>
 * load the log --> Inspection --+
 * metadata: health, ISR, ELR ---+--> RecoveryTable --> RecoveryAction --> ReplicaRecovery
 * other replicas' logs ---------+
 * </pre>
 *
 * <p>The invariant is that records are discarded only if they are proven to be a torn write.
 * Everything else is set aside, and a replica that may have lost acknowledged records does not lead
 * while a better one may exist.
 *
 * <p>Decisions run on the threads that open replicas. Scanning a log and copying batches from other
 * brokers run on a separate worker for each data directory, and the replica stays offline until
 * they have a result.
 */
@NullMarked
package io.barnabas.replica.recovery;

import org.jspecify.annotations.NullMarked;
