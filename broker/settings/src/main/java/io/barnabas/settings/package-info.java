/**
 * The settings of a node, under Kafka's property names.
 *
 * <p>Owns how settings are declared, parsed, validated and documented. Promises that an invalid
 * setting is refused with one clear sentence. Start at {@link io.barnabas.settings.NodeSettings}.
 */
@NullMarked
package io.barnabas.settings;

import org.jspecify.annotations.NullMarked;
