/**
 * Tests from outside: real clients, tools and raw requests against node processes. Most of them can
 * also run against Apache Kafka, and a test that fails there is a wrong test.
 *
 * <p>Start reading at {@code Subject} and {@code ClusterSubject}.
 */
@NullMarked
package io.barnabas.conformance;

import org.jspecify.annotations.NullMarked;
