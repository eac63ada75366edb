package io.barnabas.net;

import io.barnabas.world.World;
import java.util.function.Consumer;

/**
 * The objects that all connections of a server share.
 *
 * @param heavy bounds the heap of long requests
 * @param waiting bounds the heap of long requests and responses that wait
 * @param admission checks each request before its handler runs
 * @param whenGone called when the last thread of a connection has released all its memory
 */
record Shared(
    World world,
    ConnectionLimits limits,
    SlabPool pool,
    RequestMemory memory,
    HeavyRequests heavy,
    WaitingMemory waiting,
    LongTokens longTokens,
    RefusalPace refusals,
    FailedHandshakes failedHandshakes,
    Places places,
    Admission admission,
    RequestCounters counters,
    Consumer<ClientConnection> whenGone) {}
