package io.barnabas.coordinator;

/** The producer ID and producer epoch of a transaction. */
public record Producer(long id, short epoch) {}
