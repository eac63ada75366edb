/**
 * Lets the console and the commands read an external schema registry through a node.
 *
 * <p>The node checks the user's ACLs and passes on only read-only requests, with its own
 * credentials. Start at {@link io.barnabas.schemas.outside.OutsideRegistry}.
 */
@NullMarked
package io.barnabas.schemas.outside;

import org.jspecify.annotations.NullMarked;
