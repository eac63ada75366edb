/**
 * A node's metrics, under the names that dashboards and alert rules for Apache Kafka read: those of
 * Kafka's MBeans, as the customary rules of jmx_exporter write them, and those of kafka_exporter.
 */
@NullMarked
package io.barnabas.console.metrics;

import org.jspecify.annotations.NullMarked;
