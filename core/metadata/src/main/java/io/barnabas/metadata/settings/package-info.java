/**
 * Owns the definitions of the settings that the metadata stores: those of topics, brokers, groups
 * and client metrics. Start at {@link io.barnabas.metadata.settings.TopicSettings}.
 */
@NullMarked
package io.barnabas.metadata.settings;

import org.jspecify.annotations.NullMarked;
