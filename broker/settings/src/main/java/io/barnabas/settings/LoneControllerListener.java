package io.barnabas.settings;

import io.barnabas.net.sasl.SaslSettings;
import io.barnabas.net.tls.TlsSettings;
import java.util.Optional;

/**
 * The controller listener of a node without a quorum, which only serves Kafka requests.
 *
 * @param tls empty if its protocol has no TLS
 * @param sasl empty if its protocol has no SASL
 */
public record LoneControllerListener(
    ListenerAddress address, Optional<TlsSettings> tls, Optional<SaslSettings> sasl) {}
