/**
 * Owns the commands that change settings, and the cluster-wide defaults. Start at {@link
 * io.barnabas.metadata.config.IncrementalAlterConfigs}.
 */
@NullMarked
package io.barnabas.metadata.config;

import org.jspecify.annotations.NullMarked;
