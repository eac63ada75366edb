/**
 * Owns the commands that create, grow, reassign and delete topics, and replica placement. Start at
 * {@link io.barnabas.metadata.topic.CreateTopics}.
 */
@NullMarked
package io.barnabas.metadata.topic;

import org.jspecify.annotations.NullMarked;
