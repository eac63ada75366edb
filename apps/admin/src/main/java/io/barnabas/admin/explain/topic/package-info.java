/**
 * Explains a topic or a partition: why a replica is out of the ISR, why the leader changed, and why
 * old records are still there. Start at {@link io.barnabas.admin.explain.topic.TopicExplainer}.
 */
@NullMarked
package io.barnabas.admin.explain.topic;

import org.jspecify.annotations.NullMarked;
