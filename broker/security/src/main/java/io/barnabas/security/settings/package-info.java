/**
 * The settings of TLS, SASL, ACLs and delegation tokens.
 *
 * <p>Owns their declarations and the checks that keep a node from starting with a listener that it
 * cannot protect. Start at {@link io.barnabas.security.settings.SecuritySettings}.
 */
@NullMarked
package io.barnabas.security.settings;

import org.jspecify.annotations.NullMarked;
