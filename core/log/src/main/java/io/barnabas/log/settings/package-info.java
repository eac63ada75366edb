/**
 * How logs are kept: a topic's settings, and those of a data directory and its cleaner.
 *
 * <p>Owns the defaults and limits of a topic's settings, under Kafka's names. All are immutable.
 * Start at {@link io.barnabas.log.settings.LogConfig}.
 */
@NullMarked
package io.barnabas.log.settings;

import org.jspecify.annotations.NullMarked;
