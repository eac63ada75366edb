package io.barnabas.net;

import io.barnabas.world.RealWorld;
import java.util.List;

/** What a connection's pieces need around them, with nobody at the other end. */
final class Wire {
  final AnswerWriter writer = new AnswerWriter(new Sink(), new SlabPool());
  final AnswerQueue queue;
  final Session session;

  Wire() {
    RealWorld world = RealWorld.create();
    queue = new AnswerQueue(world.threads().newMonitor(), writer, new OneThread());
    session =
        new Session(
            new Client(1, "PLAINTEXT", Sink.ADDRESS, Sink.ADDRESS),
            queue,
            new Holds(world),
            Admission.UNLIMITED,
            new RequestCounters(world));
  }

  /** All answers are there when they are written, so that no other thread has to do anything. */
  private static final class OneThread implements AnswerQueue.Owner {
    @Override
    public void startWriter() {}

    @Override
    public void guestComes() {}

    @Override
    public void guestWrites(PendingCall call) {
      throw new IllegalStateException("an answer that nobody waited for");
    }

    @Override
    public void drained() {}

    @Override
    public void tell(List<Runnable> actions) {}
  }
}
