/** Simulated clusters with plug-ins that deny, throw, are slow or hang. */
@NullMarked
package io.barnabas.clusters.plugins;

import org.jspecify.annotations.NullMarked;
