/**
 * The exchanges by which a client proves its identity with SASL (PLAIN, SCRAM, OAUTHBEARER and
 * GSSAPI), without the connection that carries them. The mechanisms themselves are those of Kafka's
 * library and of the JDK. Start at {@link io.barnabas.net.sasl.SaslServers}, and for a node's own
 * credentials at {@link io.barnabas.net.sasl.SaslIdentity}.
 */
@NullMarked
package io.barnabas.net.sasl;

import org.jspecify.annotations.NullMarked;
