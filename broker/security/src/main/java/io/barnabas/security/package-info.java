/**
 * Security: TLS, SASL, ACLs and delegation tokens.
 *
 * <p>Owns who may connect to a node, as which principal, and what that principal may do. Start at
 * {@link io.barnabas.security.NodeSecurity}.
 */
@NullMarked
package io.barnabas.security;

import org.jspecify.annotations.NullMarked;
