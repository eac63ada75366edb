/**
 * Owns the APIs for settings, the levels of loggers and client quotas. Start at {@link
 * io.barnabas.cluster.configs.ConfigsFeature}.
 */
@NullMarked
package io.barnabas.cluster.configs;

import org.jspecify.annotations.NullMarked;
