/**
 * The leader's side of streamed replication, in which records are sent to in-sync followers without
 * waiting for their next fetch. Start at {@link io.barnabas.records.stream.FollowerStream}. The
 * page docs/internals/streamed-replication.md has the protocol.
 */
@NullMarked
package io.barnabas.records.stream;

import org.jspecify.annotations.NullMarked;
