package io.barnabas.coordinator;

import org.apache.kafka.common.Uuid;

/**
 * Identifies a topic by both name and ID, because a later topic may reuse the name.
 *
 * @param id the topic's ID; zero if it is not known
 */
public record NamedTopic(String name, Uuid id) {}
