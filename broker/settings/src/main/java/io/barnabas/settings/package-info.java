/**
 * The settings of a node, under Kafka's property names.
 *
 * <p>Owns how settings are declared, parsed, validated and documented, and the few that every
 * feature needs: the node's id, listeners, quorum and data directories. All other settings are
 * declared by their features. Promises that an invalid setting is refused with one clear sentence.
 * Start at {@link io.barnabas.settings.Declarations}.
 */
@NullMarked
package io.barnabas.settings;

import org.jspecify.annotations.NullMarked;
