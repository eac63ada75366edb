package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.AnomalyKind;
import io.barnabas.chaos.check.Findings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Clients that end together, each on a thread of its own. */
public final class ClientThreads {
  private final AtomicBoolean stopped;
  private final Findings findings;
  private final List<Thread> threads = new ArrayList<>();

  /**
   * No client runs yet.
   *
   * @param stopped tells the clients to end
   */
  public ClientThreads(AtomicBoolean stopped, Findings findings) {
    this.stopped = stopped;
    this.findings = findings;
  }

  public void start(Runnable client) {
    String name = client.getClass().getSimpleName();
    threads.add(
        Thread.ofPlatform()
            .name(name)
            .uncaughtExceptionHandler(
                (_, error) -> findings.add(AnomalyKind.NOT_WELL, name + " ended with " + error))
            .start(client));
  }

  /** Returns when all clients have ended. */
  public void stop() throws InterruptedException {
    stopped.set(true);
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
