/** Barnabas takes over the disks of a Kafka cluster: under load, and against the clock. */
@NullMarked
package io.barnabas.chaos.scenario.takeover;

import org.jspecify.annotations.NullMarked;
