package io.barnabas.replica.remote;

import java.nio.ByteBuffer;

/**
 * The state with which an empty log continues behind the tiered records.
 *
 * @param offset behind the last committed segment
 * @param producers the producer snapshot that was uploaded with that segment
 */
public record TieredEnd(long offset, ByteBuffer producers) {}
