/**
 * Scenarios for the records of a single node: real text through each client and codec, and SIGKILL
 * under load.
 */
@NullMarked
package io.barnabas.chaos.scenario.records;

import org.jspecify.annotations.NullMarked;
