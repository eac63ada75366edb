/**
 * Owns authorization and the commands for ACLs, client quotas, SCRAM credentials and delegation
 * tokens. Start at {@link io.barnabas.metadata.security.Authorizer}.
 */
@NullMarked
package io.barnabas.metadata.security;

import org.jspecify.annotations.NullMarked;
