package io.barnabas.console.http;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers one GET request on each connection. The JDK's own server would be less code. But it opens
 * its sockets itself, so no simulation could show that a node answers without a quorum or with a
 * hung disk. Thread-safe.
 */
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

  /** The most connections at a time. A further one replaces the oldest without a request. */
  static final int MAX_CONNECTIONS = 32;

  /** The most long pages at a time. Each has a thread, and a row for each replica in the heap. */
  static final int MAX_LONG_PAGES = 4;

  /** The time limit for a request and its response together. */
  static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The pause after a failed accept: the cause, such as too many open files, will not end soon. */
  private static final long ACCEPT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final World world;
  private final Listener listener;
  private final Hosts hosts;
  private final Pages pages;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final Semaphore longPages = new Semaphore(MAX_LONG_PAGES);

  /** The connections that have not sent a whole request, oldest first. */
  private final Queue<Connection> silent = new ConcurrentLinkedQueue<>();

  private final WorldThread accepting;

  @FunctionalInterface
  public interface Pages {
    /** Gives the reply once. */
    void answer(String path, Reply reply) throws IOException;
  }

  /**
   * Begins to accept connections.
   *
   * @param host the listener's host, as the settings have it
   */
  public HttpServer(World world, Listener listener, String host, Pages pages) {
    hosts = new Hosts(listener.localAddress(), host);
    this.world = world;
    this.listener = listener;
    this.pages = pages;
    accepting = world.threads().startVirtual("barnabas-http", this::accept);
  }

  /** The bound address, with the real port. */
  public InetSocketAddress address() {
    return listener.localAddress();
  }

  private void accept() {
    while (true) {
      try {
        Connection connection = listener.accept();
        if (connections.size() >= MAX_CONNECTIONS && !closeOldestSilent()) {
          connection.close();
        } else {
          connections.add(connection);
          silent.add(connection);
          world.threads().startVirtual("barnabas-http-request", () -> serve(connection));
        }
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        LOG.debug("Cannot accept HTTP connections at the moment", e);
        world.threads().sleep(ACCEPT_PAUSE_NANOS);
      }
    }
  }

  private boolean closeOldestSilent() {
    Connection oldest = silent.poll();
    if (oldest != null) {
      connections.remove(oldest);
      oldest.close();
    }
    return oldest != null;
  }

  private void serve(Connection connection) {
    Clock.Timer limit = world.clock().schedule(LIMIT_NANOS, connection::close);
    try {
      Optional<RequestHead> head = RequestHead.read(connection);
      silent.remove(connection);
      if (head.isPresent()) {
        answer(head.get(), new Reply(world, connection, head.get(), longPages));
      }
    } catch (IOException e) {
      LOG.debug("The HTTP connection of {} broke", connection.remoteAddress(), e);
    } catch (RuntimeException | LinkageError | StackOverflowError e) {
      LOG.error("Unexpected error in an HTTP request", e);
    } finally {
      limit.cancel();
      connection.close();
      silent.remove(connection);
      connections.remove(connection);
    }
  }

  private void answer(RequestHead head, Reply reply) throws IOException {
    if (!head.isWellFormed()) {
      reply.text(Reply.BAD_REQUEST, "This is not an HTTP request.\n");
    } else if (!head.isReading()) {
      reply.text(Reply.METHOD_NOT_ALLOWED, "Only GET and HEAD are served here.\n");
    } else if (!hosts.allows(head.host())) {
      reply.text(
          Reply.MISDIRECTED,
          "This listener is on a loopback address. Use localhost or the address as the host.\n");
    } else {
      pages.answer(head.path(), reply);
    }
  }

  /** Ends all connections, and accepts no more. Safe to repeat. */
  @Override
  public void close() {
    listener.close();
    accepting.join();
    connections.forEach(Connection::close);
  }
}
