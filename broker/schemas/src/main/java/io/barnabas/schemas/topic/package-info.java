/**
 * Owns this node's copy of {@code _schemas} and the writes to it. Start at {@link
 * io.barnabas.schemas.topic.TopicFollower} and {@link io.barnabas.schemas.topic.TopicWriter}.
 */
@NullMarked
package io.barnabas.schemas.topic;

import org.jspecify.annotations.NullMarked;
