/**
 * The schema registry, its serializers, and its part of the model. Start at {@link
 * io.barnabas.clusters.simulation.schemas.RegistryFeature}.
 */
@NullMarked
package io.barnabas.clusters.simulation.schemas;

import org.jspecify.annotations.NullMarked;
