package io.barnabas.coordinator;

/** The producer of a transaction. */
public record Producer(long id, short epoch) {}
