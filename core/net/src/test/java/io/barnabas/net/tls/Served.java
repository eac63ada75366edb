package io.barnabas.net.tls;

import io.barnabas.world.Connection;
import io.barnabas.world.Listener;
import io.barnabas.world.simulated.SimulatedMachine;
import io.barnabas.world.simulated.SimulatedWorld;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** A listening machine, with the outcome of each connection that it reads from. */
final class Served {
  static final int PORT = 9092;

  final SimulatedWorld world;
  final SimulatedMachine machine;
  final List<CompletableFuture<Long>> ends = new ArrayList<>();
  final List<KafkaPrincipal> principals = new ArrayList<>();

  Served(SimulatedWorld world, TlsEngines engines, boolean echoes) throws IOException {
    this.world = world;
    machine = world.machine("n1");
    Listener listener = new TlsNetwork(machine, engines).listen(new InetSocketAddress(PORT));
    machine.threads().startVirtual("accept", () -> accept(listener, echoes));
  }

  private void accept(Listener listener, boolean echoes) {
    try {
      while (true) {
        Connection accepted = listener.accept();
        CompletableFuture<Long> end = new CompletableFuture<>();
        ends.add(end);
        machine.threads().startVirtual("serve", () -> serve(accepted, echoes, end));
      }
    } catch (IOException e) {
      ends.forEach(end -> end.completeExceptionally(e));
    }
  }

  private void serve(Connection accepted, boolean echoes, CompletableFuture<Long> end) {
    long bytes = 0;
    ByteBuffer buffer = ByteBuffer.allocate(40_000);
    try (accepted) {
      while (accepted.read(buffer.clear().limit(1 + machine.randomness().nextInt(40_000))) >= 0) {
        principals.add(((TlsConnection) accepted).principal());
        bytes += buffer.flip().remaining();
        if (echoes) {
          accepted.write(buffer);
        }
      }
      end.complete(bytes);
    } catch (IOException e) {
      end.completeExceptionally(e);
    }
  }

  /** The error of the first connection. */
  Throwable refusal() {
    while (ends.isEmpty()) {
      world.threads().sleep(1_000_000);
    }
    try {
      ends.getFirst().join();
      throw new AssertionError("It was served");
    } catch (CompletionException e) {
      return Objects.requireNonNull(e.getCause());
    }
  }
}
