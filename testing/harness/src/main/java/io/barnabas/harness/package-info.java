/**
 * What conformance, chaos and bench share: Barnabas or Apache Kafka as child processes, their class
 * paths, and a client that sends raw frames.
 *
 * <p>Promises: every process started here is gone when the JVM that started it ends; Apache Kafka's
 * server jars are never on the class path that Barnabas runs with.
 *
 * <p>Start reading at {@code BrokerProcess}; {@code ClusterProcess} is several of them.
 */
@NullMarked
package io.barnabas.harness;

import org.jspecify.annotations.NullMarked;
