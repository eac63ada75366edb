/**
 * Owns the commands that create, grow, reassign and delete topics, and the placement of replicas on
 * brokers. Each topic or partition of a request is decided separately, so one refusal does not stop
 * the others. All commands are pure functions of the metadata image. Start at {@link
 * io.barnabas.metadata.topic.CreateTopics}.
 */
@NullMarked
package io.barnabas.metadata.topic;

import org.jspecify.annotations.NullMarked;
