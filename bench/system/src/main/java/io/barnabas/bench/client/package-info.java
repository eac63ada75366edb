/**
 * The clients that drive a measurement: raw ones that are too cheap to be the limit, paced ones,
 * Kafka's own performance tools, and librdkafka.
 */
@NullMarked
package io.barnabas.bench.client;

import org.jspecify.annotations.NullMarked;
