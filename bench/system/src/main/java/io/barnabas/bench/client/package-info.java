/**
 * The clients that drive a measurement: raw ones that are too cheap to be the limit, paced ones,
 * and Kafka's own performance tool.
 */
@NullMarked
package io.barnabas.bench.client;

import org.jspecify.annotations.NullMarked;
