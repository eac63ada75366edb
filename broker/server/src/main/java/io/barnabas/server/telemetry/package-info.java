/**
 * Asks clients for their metrics and takes them (KIP-714). {@link
 * io.barnabas.server.telemetry.ClientTelemetry} is where to begin.
 */
@NullMarked
package io.barnabas.server.telemetry;

import org.jspecify.annotations.NullMarked;
