/**
 * JMH benchmarks of the log's hot paths: validation, append, group commit and read. Start reading
 * at {@link io.barnabas.bench.micro.AppendBenchmark}.
 */
@NullMarked
package io.barnabas.bench.micro;

import org.jspecify.annotations.NullMarked;
