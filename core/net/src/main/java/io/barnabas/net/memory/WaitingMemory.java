package io.barnabas.net.memory;

import io.barnabas.world.heap.HeapAllowance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Bounds the heap for long requests and responses that wait, over all connections. Thread-safe.
 *
 * <p>A client decides how long its fetch or its response waits, and the end of its connection frees
 * both. So the connections that have waited longest are closed to make space. A request in the
 * queue of a coordinator or the controller stays there without its connection. So further such
 * requests are refused instead.
 */
public final class WaitingMemory {
  /** Less is not counted. The number of calls of a connection bounds it. */
  public static final int LIGHT_BYTES = 8 * 1024;

  /** The same for Produce. Ordinary producers reach it only with some 400 partitions at once. */
  public static final int LIGHT_WRITE_BYTES = 64 * 1024;

  private final HeapAllowance heap;
  private final Queued requests;
  private final Queued writes;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  /** The connections that hold any bytes, the one that has held them longest first. */
  private final Map<Account, Long> held = new LinkedHashMap<>();

  private long heldBytes;

  public WaitingMemory(HeapAllowance held, HeapAllowance requests, HeapAllowance writes) {
    heap = held;
    this.requests = new Queued(requests);
    this.writes = new Queued(writes);
  }

  /**
   * The part of one connection.
   *
   * @param evict closes the connection
   */
  public Account open(Runnable evict) {
    return new Account(evict);
  }

  public final class Account {
    private final Runnable evict;

    /** Under the lock. */
    private boolean closed;

    private Account(Runnable evict) {
      this.evict = evict;
    }

    /** Counts more or fewer bytes. Closes other connections, if the sum exceeds the bound. */
    public void hold(long moreBytes) {
      List<Account> evicted = new ArrayList<>(0);
      lock.lock();
      try {
        if (closed) {
          return;
        }
        long maxHeldBytes = heap.limitBytes();
        heldBytes += moreBytes;
        if (held.merge(this, moreBytes, Long::sum) == 0) {
          held.remove(this);
        }
        Iterator<Map.Entry<Account, Long>> oldest = held.entrySet().iterator();
        while (moreBytes > 0 && heldBytes > maxHeldBytes && oldest.hasNext()) {
          Map.Entry<Account, Long> next = oldest.next();
          if (!next.getKey().equals(this)) {
            next.getKey().closed = true;
            evicted.add(next.getKey());
            heldBytes -= next.getValue();
            oldest.remove();
            heap.recordRefusal();
          }
        }
        heap.set(heldBytes);
      } finally {
        lock.unlock();
      }
      evicted.forEach(account -> account.evict.run());
    }

    /** The requests of all connections that wait for a coordinator, the controller or a node. */
    public Queued requests() {
      return requests;
    }

    /** The Produce requests of all connections. A slow follower must not keep others out. */
    public Queued writes() {
      return writes;
    }

    /** The connection has ended, and holds nothing from now on. Its queued calls still count. */
    public void close() {
      lock.lock();
      try {
        closed = true;
        heldBytes -= held.getOrDefault(this, 0L);
        held.remove(this);
        heap.set(heldBytes);
      } finally {
        lock.unlock();
      }
    }
  }

  /** Calls that stay in the heap until their handler is done, also without their connection. */
  public final class Queued {
    private final HeapAllowance queued;

    // Under the lock.
    private final Map<Object, Long> calls = new HashMap<>();

    private Queued(HeapAllowance queued) {
      this.queued = queued;
    }

    /** Whether the queued requests leave space for more. */
    public boolean mayEnqueue() {
      boolean hasRoom = queued.freeBytes() > 0;
      if (!hasRoom) {
        queued.recordRefusal();
      }
      return hasRoom;
    }

    /** Counts a call until {@link #dequeue}. */
    public void enqueue(Object call, long bytes) {
      lock.lock();
      try {
        calls.put(call, bytes);
        queued.add(bytes);
      } finally {
        lock.unlock();
      }
    }

    /** The call's handler is done with it. Safe to repeat. */
    public void dequeue(Object call) {
      lock.lock();
      try {
        queued.add(-calls.getOrDefault(call, 0L));
        calls.remove(call);
      } finally {
        lock.unlock();
      }
    }
  }
}
