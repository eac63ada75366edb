/**
 * Kafka's APIs for SASL, ACLs, SCRAM credentials and delegation tokens.
 *
 * <p>Owns their handlers and what the audit says of their changes. Start at {@link
 * io.barnabas.security.handlers.SecurityFeature}.
 */
@NullMarked
package io.barnabas.security.handlers;

import org.jspecify.annotations.NullMarked;
