/**
 * Owns the subscriptions to clients' metrics, and their APIs (KIP-714). Start at {@link
 * io.barnabas.cluster.telemetry.TelemetryFeature}.
 */
@NullMarked
package io.barnabas.cluster.telemetry;

import org.jspecify.annotations.NullMarked;
