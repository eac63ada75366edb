/**
 * The enforcement of ACLs.
 *
 * <p>Owns the decision on each request, and the log of refusals. Start at {@link
 * io.barnabas.security.acl.AclAdmission}.
 */
@NullMarked
package io.barnabas.security.acl;

import org.jspecify.annotations.NullMarked;
