/**
 * Owns the definitions and the validation of the settings that the metadata stores: those of
 * topics, brokers, groups and client metrics. Values are stored in a canonical form, and a setting
 * is stored only at a feature level at which all nodes accept it. Everything here is pure. Start at
 * {@link io.barnabas.metadata.settings.TopicSettings}.
 */
@NullMarked
package io.barnabas.metadata.settings;

import org.jspecify.annotations.NullMarked;
