package io.barnabas.admin.pod;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.barnabas.world.Clock;
import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.World;
import io.barnabas.world.WorldThread;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A TCP port at which a pod tells the other pods that it is about to stop. Without it, two pods
 * that are deleted together would each count on the other. Not thread-safe.
 *
 * <p>An accepted connection is not yet a claim, because the sidecar of a service mesh accepts every
 * connection, and closes it if the target does not listen. So the two sides exchange a line.
 */
final class StopClaim {
  /**
   * The line by which a pod asks another whether it is stopping. The client writes first, because
   * some sidecars connect to the target only after that. The chart's stop-fallback.sh has the same
   * request and response.
   */
  private static final String REQUEST = "Is this pod stopping?\n";

  private static final String RESPONSE = "stopping\n";

  /**
   * How long to wait for another pod's response. It exceeds the ten seconds for which a sidecar
   * tries to reach a pod that is gone.
   */
  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(15);

  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(2);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

  private final World world;
  private final InetSocketAddress own;
  private @Nullable Server server;

  private record Server(Listener listener, WorldThread thread) {}

  StopClaim(World world, InetSocketAddress own) {
    this.world = world;
    this.own = own;
  }

  /**
   * Opens the port, unless this pod has a claim already. Kubernetes may run a pod's hook twice, and
   * the process of the first run may still have the port.
   */
  void acquire() throws IOException {
    if (server != null) {
      return;
    }
    try {
      Listener listener = world.network().listen(own);
      WorldThread thread = world.threads().startVirtual("stop-claim", () -> serve(listener));
      server = new Server(listener, thread);
    } catch (BindException e) {
      if (!isHeldAt(own.getAddress())) {
        throw e;
      }
    }
  }

  void release() {
    if (server != null) {
      server.listener().close();
      server = null;
    }
  }

  /** Blocks for as long as this object has the port open. */
  void hold() {
    if (server != null) {
      server.thread().join();
    }
  }

  /**
   * Whether the pod at this address has a claim. A connection that stays open without a response
   * counts as one, because the shell script of an older chart or image opens the port and is
   * silent.
   */
  boolean isHeldAt(InetAddress pod) {
    InetSocketAddress address = new InetSocketAddress(pod, own.getPort());
    return PortReply.of(world, address, REQUEST, RESPONSE, RESPONSE_LIMIT) != PortReply.OTHER;
  }

  private void serve(Listener listener) {
    while (true) {
      try (Connection connection = listener.accept()) {
        respond(connection);
      } catch (ClosedChannelException _) {
        return;
      } catch (IOException _) {
        // The other pod's connection stays in the backlog without a response, which is a claim too.
        world.threads().sleep(PAUSE_AFTER_FAILURE.toNanos());
      }
    }
  }

  private void respond(Connection connection) {
    Clock.Timer timer = world.clock().schedule(REQUEST_LIMIT.toNanos(), connection::close);
    try {
      connection.write(US_ASCII.encode(RESPONSE));
      // Closing a socket with unread bytes resets the connection, which may discard the response.
      Connection.fill(connection, ByteBuffer.allocate(REQUEST.length()));
    } catch (IOException _) {
      // The shell script of an older pod only connects, and sends no request.
    } finally {
      timer.cancel();
    }
  }
}
