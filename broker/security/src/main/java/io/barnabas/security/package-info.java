/**
 * Security: TLS, SASL, ACLs and delegation tokens.
 *
 * <p>Owns the authentication of clients and nodes, and the authorization of their requests. Start
 * at {@link io.barnabas.security.NodeSecurity}.
 */
@NullMarked
package io.barnabas.security;

import org.jspecify.annotations.NullMarked;
