/**
 * Owns {@code meta.properties}: the node, cluster and format of a data directory, and the random
 * ids that name them. Start at {@link io.barnabas.control.identity.DirectoryIdentity}.
 */
@NullMarked
package io.barnabas.control.identity;

import org.jspecify.annotations.NullMarked;
