/**
 * Reads a cluster's {@link io.barnabas.takeover.source.KafkaMetadata} from the files of KRaft or of
 * ZooKeeper, with their own libraries, and changes none of them.
 */
@NullMarked
package io.barnabas.takeover.source;

import org.jspecify.annotations.NullMarked;
