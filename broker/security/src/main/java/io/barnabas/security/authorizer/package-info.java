/**
 * Decides from the ACLs whether a principal may perform an operation. Pure, so that the commands
 * can preview it. Start at {@link io.barnabas.security.authorizer.Authorizer}.
 */
@NullMarked
package io.barnabas.security.authorizer;

import org.jspecify.annotations.NullMarked;
