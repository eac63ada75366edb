/**
 * An outside registry, as the console and the commands read it.
 *
 * <p>Owns the requests that a node passes on: only those that change nothing, with the node's
 * credentials, after the user's ACLs. Start at {@link io.barnabas.schemas.outside.OutsideRegistry}.
 */
@NullMarked
package io.barnabas.schemas.outside;

import org.jspecify.annotations.NullMarked;
