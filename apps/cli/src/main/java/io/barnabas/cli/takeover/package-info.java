/**
 * The commands that take over Kafka's data directories. Start at {@link
 * io.barnabas.cli.takeover.TakeoverCommand}.
 */
@NullMarked
package io.barnabas.cli.takeover;

import org.jspecify.annotations.NullMarked;
