package io.barnabas.admin.world;

import org.apache.kafka.clients.HostResolver;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.utils.Time;

/**
 * What a node's {@code World} is to the node, in the terms of Kafka's clients. It belongs to the
 * calling thread, because views are static functions of the clients that they are given.
 */
public interface AdminWorld {
  /** Unbound outside a simulation. */
  ScopedValue<AdminWorld> BOUND = ScopedValue.newInstance();

  /** The connections of one client. */
  interface Sockets extends Selectable, HostResolver {
    /** Whether the last poll found bytes of a node, be they only of a handshake. */
    boolean wasReadable(String id);
  }

  static AdminWorld current() {
    return BOUND.orElse(RealAdminWorld.INSTANCE);
  }

  Time time();

  /** Starts a virtual thread in this world. */
  void start(String name, Runnable body);

  /** Opens no connection yet. The pool gives the memory for responses. */
  Sockets sockets(AdminClientConfig config, MemoryPool responses);
}
