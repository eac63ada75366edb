/**
 * The settings of logs: those of a topic, and those of a data directory with its cleaner, journal
 * and heap limits. This package owns their defaults, and uses Kafka's names where Kafka has the
 * setting. Start at {@link io.barnabas.log.settings.LogConfig}.
 *
 * <p>All types are immutable, so the package needs no locks. A changed setting replaces the whole
 * record in a volatile field of the log or the data directory.
 */
@NullMarked
package io.barnabas.log.settings;

import org.jspecify.annotations.NullMarked;
