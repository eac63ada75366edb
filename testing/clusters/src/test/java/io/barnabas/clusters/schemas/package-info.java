/** The schema registry in simulated clusters, through its listener. Start at {@code Rest}. */
@NullMarked
package io.barnabas.clusters.schemas;

import org.jspecify.annotations.NullMarked;
