package io.barnabas.net.http;

import io.barnabas.net.http.OpenConnections.Slot;
import io.barnabas.world.Listener;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import io.barnabas.world.concurrent.Defects;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/1.1 server that serves each connection on a virtual thread. Thread-safe.
 *
 * <p>The JDK's own server would be less code. But at its limit it refuses new connections, such as
 * a health check's, and its limits are properties of the whole JVM. It also opens its sockets
 * itself, so no simulation could show that a node responds without a quorum or with a hung disk.
 */
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

  static final int MAX_CONNECTIONS = 128;

  /**
   * The time within which a request's head must arrive. The same time applies again to the
   * response; after either the connection is closed.
   */
  static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The pause after a failed accept: the cause, such as too many open files, will not end soon. */
  private static final long ACCEPT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final World world;
  private final Listener listener;
  private final Pages pages;
  private final OpenConnections connections;
  private final WorldThread accepting;

  @FunctionalInterface
  public interface Pages {
    /** Handles one HTTP request and sends exactly one response through the reply. */
    void respond(Request request, Reply reply) throws IOException;
  }

  /**
   * Starts a server that accepts connections on the listener, with the default connection limit.
   */
  public HttpServer(World world, Listener listener, Pages pages) {
    this(world, listener, pages, MAX_CONNECTIONS);
  }

  /**
   * Starts a server that accepts connections on the listener and keeps at most the given number
   * open.
   */
  public HttpServer(World world, Listener listener, Pages pages, int maxConnections) {
    this.world = world;
    this.listener = listener;
    this.pages = pages;
    connections = new OpenConnections(world.clock(), maxConnections);
    accepting = world.threads().startVirtual("barnabas-http", this::accept);
  }

  /** The bound address, with the real port. */
  public InetSocketAddress address() {
    return listener.localAddress();
  }

  private void accept() {
    while (true) {
      try {
        Slot slot = connections.add(listener.accept());
        world.threads().startVirtual("barnabas-http-request", () -> serve(slot));
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        LOG.debug("Cannot accept HTTP connections at the moment", e);
        world.threads().sleep(ACCEPT_PAUSE_NANOS);
      }
    }
  }

  private void serve(Slot slot) {
    try {
      HttpInput input = new HttpInput(slot);
      boolean goesOn = true;
      while (goesOn) {
        goesOn = serveOne(slot, input);
      }
    } catch (IOException | BadBodyException e) {
      LOG.debug("The HTTP connection of {} ended", slot.connection().remoteAddress(), e);
    } catch (RuntimeException | Error e) {
      Defects.rethrowIfFatal(e);
      LOG.error("Unexpected error in an HTTP request", e);
    } finally {
      slot.close();
    }
  }

  /**
   * Reads and responds to one HTTP request. Returns whether the connection stays open for another
   * request.
   */
  private boolean serveOne(Slot slot, HttpInput input) throws IOException {
    slot.resetDeadline(LIMIT_NANOS);
    Request request = new Request(RequestHead.read(input), slot.connection(), input);
    slot.resetDeadline(LIMIT_NANOS);
    Reply reply = new Reply(slot, request);
    if (request.head().isWellFormed()) {
      pages.respond(request, reply);
    } else {
      reply.sendText(Reply.BAD_REQUEST, "This is not an HTTP request.\n");
    }
    if (!reply.keepsConnectionOpen()) {
      request.discardBody();
    }
    return reply.keepsConnectionOpen();
  }

  /** Ends all connections, and accepts no more. Safe to repeat. */
  @Override
  public void close() {
    listener.close();
    accepting.join();
    connections.closeAll();
  }
}
