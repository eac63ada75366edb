package io.barnabas.coordinator;

import org.apache.kafka.common.Uuid;

/**
 * A topic by its name and its id: another topic may get the same name after it.
 *
 * @param id zero if it is not known
 */
public record NamedTopic(String name, Uuid id) {}
