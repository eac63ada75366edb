/**
 * Checks the passwords and tokens of HTTP clients against the node's SASL listeners. Start at
 * {@link io.barnabas.api.login.SaslLogins}.
 */
@NullMarked
package io.barnabas.api.login;

import org.jspecify.annotations.NullMarked;
