/**
 * Reads metrics in OpenTelemetry's format, which clients push. {@link
 * io.barnabas.console.otlp.OtlpMetrics} is where to begin.
 */
@NullMarked
package io.barnabas.console.otlp;

import org.jspecify.annotations.NullMarked;
