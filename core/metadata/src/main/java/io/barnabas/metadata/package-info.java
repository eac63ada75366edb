/**
 * Owns the metadata image, the metadata records that change it, and their format. The whole module
 * is pure: no I/O, no threads, no clock. Start at {@link io.barnabas.metadata.ClusterImage} and
 * {@link io.barnabas.metadata.MetadataRecord}.
 *
 * <p>A request to the controller is a {@link io.barnabas.metadata.Command}, which decides on
 * records and a response. The subpackages have the commands that the controller or several features
 * submit, by subject.
 */
@NullMarked
package io.barnabas.metadata;

import org.jspecify.annotations.NullMarked;
