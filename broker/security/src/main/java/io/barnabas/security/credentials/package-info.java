/**
 * What SASL checks clients against.
 *
 * <p>Owns SCRAM credentials, the HMACs of delegation tokens, and the keys of OIDC issuers. Start at
 * {@link io.barnabas.security.credentials.StoredCredentials}.
 */
@NullMarked
package io.barnabas.security.credentials;

import org.jspecify.annotations.NullMarked;
