/**
 * Owns the metadata image, the metadata records that change it, and their format. The whole module
 * is pure: it has no I/O, threads, locks or clock. Start at {@link
 * io.barnabas.metadata.ClusterImage} and {@link io.barnabas.metadata.MetadataRecord}.
 *
 * <pre>
 * Command.decide(image) → records and a response;  image.apply(records) → next image
 * </pre>
 *
 * <p>Images are immutable, and the same records lead to the same image and digest on every node. A
 * record is written only in a layout that all nodes of the cluster's feature level can read.
 *
 * <p>A request to the controller is a {@link io.barnabas.metadata.Command}. The subpackages have
 * the commands that the controller or several features submit, by subject.
 */
@NullMarked
package io.barnabas.metadata;

import org.jspecify.annotations.NullMarked;
