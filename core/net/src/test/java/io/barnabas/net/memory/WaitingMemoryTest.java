package io.barnabas.net.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.barnabas.net.NetworkDeclarations;
import io.barnabas.world.simulated.fixtures.Heaps;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bounds on the heap for requests and responses that wait. */
class WaitingMemoryTest {
  private final WaitingMemory memory =
      new WaitingMemory(
          Heaps.of(NetworkDeclarations.WAITING_CLIENTS, 100),
          Heaps.of(NetworkDeclarations.QUEUED_REQUESTS, 100),
          Heaps.of(NetworkDeclarations.QUEUED_WRITES, 100));
  private final List<String> evicted = new ArrayList<>();

  private WaitingMemory.Account holding(String name, long bytes) {
    WaitingMemory.Account account = memory.openAccount(() -> evicted.add(name));
    account.addHeldBytes(bytes);
    return account;
  }

  @Test
  void theConnectionsThatHaveWaitedLongestMakeSpace() {
    WaitingMemory.Account busy = holding("busy", 30);
    WaitingMemory.Account stuck = holding("stuck", 30);
    holding("gone", 30).close();
    busy.addHeldBytes(-30);
    busy.addHeldBytes(30);
    holding("new", 40);
    assertThat(evicted).isEmpty();

    holding("newer", 10);
    assertThat(evicted).containsExactly("stuck");

    stuck.addHeldBytes(-30);
    busy.addHeldBytes(1_000);
    assertThat(evicted).containsExactly("stuck", "new", "newer");
  }

  @Test
  void queuedRequestsCountAlsoWithoutTheirConnection() {
    WaitingMemory.Account first = holding("first", 0);
    WaitingMemory.Account second = holding("second", 0);
    first.queuedRequests().enqueue("a", 150);
    first.close();
    WaitingMemory.Queued requests = second.queuedRequests();
    assertThat(requests.mayEnqueue()).isFalse();
    assertThat(second.queuedWrites().mayEnqueue()).isTrue();

    first.queuedRequests().dequeue("a");
    first.queuedRequests().dequeue("a");
    requests.enqueue("b", 60);
    assertThat(requests.mayEnqueue()).isTrue();
    requests.enqueue("c", 60);
    assertThat(requests.mayEnqueue()).isFalse();
  }
}
