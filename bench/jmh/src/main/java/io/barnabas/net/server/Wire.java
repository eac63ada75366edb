package io.barnabas.net.server;

import io.barnabas.net.Admission;
import io.barnabas.net.Client;
import io.barnabas.net.memory.SlabPool;
import io.barnabas.world.real.RealWorld;
import java.util.List;

/** What a connection's pieces need around them, with nobody at the other end. */
final class Wire {
  final ResponseWriter writer =
      new ResponseWriter(new Sink(), new SlabPool(/* maxQueuedRequestBytes= */ 16 << 20));
  final ResponseQueue queue;
  final Session session;

  Wire() {
    RealWorld world = RealWorld.create();
    queue = new ResponseQueue(world.threads().newMonitor(), writer, new OneThread());
    ReadPauses pauses = new ReadPauses(world);
    session =
        new Session(
            new Client(1, "PLAINTEXT", Sink.ADDRESS, Sink.ADDRESS),
            queue,
            pauses,
            new ProduceBurst(actions -> actions.forEach(Runnable::run)),
            Admission.UNLIMITED,
            new RequestCounters(world));
  }

  /** All responses are there when they are written, so that no other thread has to do anything. */
  private static final class OneThread implements ResponseQueue.Owner {
    @Override
    public void startWriter() {}

    @Override
    public void registerHandlerThread() {}

    @Override
    public void writeOnHandlerThread(PendingCall call) {
      throw new IllegalStateException("an answer that nobody waited for");
    }

    @Override
    public void onQueueFull() {}

    @Override
    public void onQueueDrained() {}

    @Override
    public void runCallbacks(List<Runnable> actions) {}
  }
}
