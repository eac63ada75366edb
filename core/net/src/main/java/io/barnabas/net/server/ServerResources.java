package io.barnabas.net.server;

import io.barnabas.net.Admission;
import io.barnabas.net.ConnectionLimits;
import io.barnabas.net.clients.ClientTable;
import io.barnabas.net.memory.HeavyRequests;
import io.barnabas.net.memory.RequestMemory;
import io.barnabas.net.memory.SlabPool;
import io.barnabas.net.memory.WaitingMemory;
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
record ServerResources(
    World world,
    ConnectionLimits limits,
    SlabPool pool,
    RequestMemory memory,
    HeavyRequests heavy,
    WaitingMemory waiting,
    LongTokenChecks longTokens,
    FailedAuthenticationDelay refusals,
    FailedHandshakes failedHandshakes,
    ConnectionSlots slots,
    Admission admission,
    RequestCounters counters,
    ClientTable clients,
    Consumer<ClientConnection> whenGone) {}
