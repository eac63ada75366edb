/**
 * Tests of cluster-wide defaults, of settings that change at run time, and of quotas. Start at
 * {@code ClusterDefaultsTest}.
 */
@NullMarked
package io.barnabas.clusters.settings;

import org.jspecify.annotations.NullMarked;
