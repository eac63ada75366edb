/**
 * Takes over a stopped Kafka cluster on its own disks. {@link io.barnabas.takeover.Takeover}
 * checks, plans and applies; {@link io.barnabas.takeover.KeptFiles} undoes and finishes. A node
 * loads this module only to take itself over.
 */
@NullMarked
package io.barnabas.takeover;

import org.jspecify.annotations.NullMarked;
