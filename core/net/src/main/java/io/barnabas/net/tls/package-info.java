/**
 * TLS for connections between this node and others. A {@link io.barnabas.net.tls.TlsConnection} is
 * a {@link io.barnabas.world.Connection}, so its users only differ in that they can ask for the
 * peer's identity.
 *
 * <p>No plain bytes are ever accepted on a TLS connection. Handshakes have a time limit and a limit
 * on their number. Renegotiation is refused. Start at {@link io.barnabas.net.tls.TlsNetwork}.
 */
@NullMarked
package io.barnabas.net.tls;

import org.jspecify.annotations.NullMarked;
