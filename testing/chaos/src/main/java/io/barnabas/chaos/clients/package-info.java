/**
 * The producers, consumers and groups of all runs, which enter what they see into one history per
 * partition. Under random faults they share a {@link io.barnabas.chaos.clients.Workload}, and may
 * fail. In a scenario they belong to a {@link io.barnabas.chaos.clients.Ledger}, and must not.
 */
@NullMarked
package io.barnabas.chaos.clients;

import org.jspecify.annotations.NullMarked;
