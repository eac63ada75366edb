/**
 * The exchanges by which a client proves its identity with SASL (PLAIN, SCRAM and OAUTHBEARER),
 * without the connection that carries them. The mechanisms themselves are those of Kafka's library.
 * Start at {@link io.barnabas.net.sasl.SaslServers}.
 */
@NullMarked
package io.barnabas.net.sasl;

import org.jspecify.annotations.NullMarked;
