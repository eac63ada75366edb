/** Takeovers of directories that real Kafka brokers have written. Start at TakeoverTest. */
@NullMarked
package io.barnabas.conformance.takeover;

import org.jspecify.annotations.NullMarked;
