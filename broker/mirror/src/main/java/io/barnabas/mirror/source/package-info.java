/**
 * An ordinary client of the cluster that a mirror copies: any Kafka from 2.8 on, or a Barnabas. Its
 * responses are untrusted input. Start with {@link io.barnabas.mirror.source.SourceConnector}.
 */
@NullMarked
package io.barnabas.mirror.source;

import org.jspecify.annotations.NullMarked;
