/**
 * The listeners of a node, with their TLS and SASL.
 *
 * <p>Owns their ports, and the reload of keys and certificates. Start at {@link
 * io.barnabas.security.listeners.ListenerNetworks}.
 */
@NullMarked
package io.barnabas.security.listeners;

import org.jspecify.annotations.NullMarked;
