package io.barnabas.admin.world;

import org.apache.kafka.clients.HostResolver;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.utils.Time;

/**
 * The clock, threads and sockets that the admin library uses, in the terms of Kafka's clients, so
 * that a simulation can replace them as it replaces a node's {@code World}. It is bound to the
 * calling thread, because views are static functions of the clients that they are given.
 */
public interface AdminWorld {
  /**
   * The simulated world of the current thread. Outside a simulation it is unbound, and the real one
   * is used.
   */
  ScopedValue<AdminWorld> BOUND = ScopedValue.newInstance();

  /** The connections of one client. */
  interface Sockets extends Selectable, HostResolver {
    /**
     * Returns whether the last poll found bytes from the node with this ID, even if they are only
     * part of a handshake.
     */
    boolean wasReadable(String id);
  }

  static AdminWorld current() {
    return BOUND.orElse(RealAdminWorld.INSTANCE);
  }

  Time time();

  /** Starts a virtual thread in this world. */
  void start(String name, Runnable body);

  /**
   * Creates the socket layer for one client, without connecting yet. Responses are read into memory
   * from the given pool.
   */
  Sockets sockets(AdminClientConfig config, MemoryPool responses);
}
