/**
 * The controller's decisions that change settings. Start at {@link
 * io.barnabas.cluster.configs.alteration.IncrementalAlterConfigs}.
 */
@NullMarked
package io.barnabas.cluster.configs.alteration;

import org.jspecify.annotations.NullMarked;
