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
 * Bounds the heap of large requests and responses that are waiting, over all connections.
 * Thread-safe.
 *
 * <p>A client decides how long its fetch or its unread response waits, and closing its connection
 * frees both. So the connections that have waited longest are closed to make space. But a request
 * in the queue of a coordinator or the controller stays there even without its connection, so
 * further such requests are refused instead.
 */
public final class WaitingMemory {
  /**
   * A waiting request or response up to this size is not counted. The limit on the calls of a
   * connection already bounds their total.
   */
  public static final int LIGHT_BYTES = 8 * 1024;

  /**
   * A waiting Produce request up to this heap size is not counted. Ordinary producers reach it only
   * with some 400 partitions in one request.
   */
  public static final int LIGHT_WRITE_BYTES = 64 * 1024;

  private final HeapAllowance heap;
  private final Queued requests;
  private final Queued writes;
  private final ReentrantLock lock = new ReentrantLock();

  // Under the lock.
  /**
   * The heap bytes that each connection holds, if any. The connection that has held bytes longest
   * comes first.
   */
  private final Map<Account, Long> held = new LinkedHashMap<>();

  private long heldBytes;

  public WaitingMemory(HeapAllowance held, HeapAllowance requests, HeapAllowance writes) {
    heap = held;
    this.requests = new Queued(requests);
    this.writes = new Queued(writes);
  }

  /**
   * Opens the account in which one connection counts the heap of its waiting fetches and responses.
   *
   * @param evict closes the connection when its memory is needed
   */
  public Account openAccount(Runnable evict) {
    return new Account(evict);
  }

  public final class Account {
    private final Runnable evict;

    /**
     * Whether the connection has ended or was evicted, so that nothing is counted for it any more.
     * Guarded by the lock.
     */
    private boolean closed;

    private Account(Runnable evict) {
      this.evict = evict;
    }

    /**
     * Adds bytes to this connection's count, or subtracts them if negative. If the total of all
     * connections then exceeds the bound, closes the other connections that have held memory
     * longest.
     */
    public void addHeldBytes(long moreBytes) {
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

    /**
     * Returns the bound, shared by all connections, on requests that wait for a coordinator, the
     * controller or another node.
     */
    public Queued queuedRequests() {
      return requests;
    }

    /**
     * Returns the bound, shared by all connections, on waiting Produce requests. It is separate so
     * that a slow follower cannot block other kinds of requests.
     */
    public Queued queuedWrites() {
      return writes;
    }

    /**
     * Releases all bytes of this account because its connection has ended. The connection's calls
     * that are queued in handlers still count.
     */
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

  /**
   * Bounds the heap of calls that stay in memory until their handler is done, even if their
   * connection has closed.
   */
  public final class Queued {
    private final HeapAllowance queued;

    // Under the lock.
    private final Map<Object, Long> calls = new HashMap<>();

    private Queued(HeapAllowance queued) {
      this.queued = queued;
    }

    /** Returns whether there is heap left for another queued request. If not, counts a refusal. */
    public boolean mayEnqueue() {
      boolean hasRoom = queued.freeBytes() > 0;
      if (!hasRoom) {
        queued.recordRefusal();
      }
      return hasRoom;
    }

    /** Counts a call's heap bytes against the bound, until {@link #dequeue} is called. */
    public void enqueue(Object call, long bytes) {
      lock.lock();
      try {
        calls.put(call, bytes);
        queued.add(bytes);
      } finally {
        lock.unlock();
      }
    }

    /** Stops counting a call's heap, because its handler is done with it. Safe to repeat. */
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
