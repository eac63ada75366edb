package io.barnabas.replica.remote;

import java.nio.ByteBuffer;

/**
 * The state with which an empty log continues after the records in tiered storage.
 *
 * @param offset the offset after the last committed remote segment
 * @param producers the producer snapshot that was uploaded with that segment
 */
public record TieredEnd(long offset, ByteBuffer producers) {}
