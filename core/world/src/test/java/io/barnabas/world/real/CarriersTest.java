package io.barnabas.world.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class CarriersTest {
  private static boolean isOnCarrier(Carriers carriers) throws IOException {
    return carriers.run(() -> Thread.currentThread().isVirtual());
  }

  @Test
  void aCallLeavesTheLastCarrierFree() throws Exception {
    Carriers carriers = new Carriers(2);
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Boolean> stalled =
          threads.submit(() -> carriers.run(() -> begun.complete(null) && released.join()));
      begun.join();
      boolean besideStalled = threads.submit(() -> isOnCarrier(carriers)).get();
      released.complete(true);
      stalled.get();
      assertThat(besideStalled).isFalse();
      assertThat(threads.submit(() -> isOnCarrier(carriers)).get()).isTrue();
    }
  }

  @Test
  void theCallerGetsAFailureAsItWasThrown() {
    Carriers carriers = new Carriers(1);
    IOException failure = new NoSuchFileException("gone");
    Callable<Boolean> failing =
        () ->
            carriers.run(
                () -> {
                  throw failure;
                });
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThatThrownBy(() -> threads.submit(failing).get()).cause().isSameAs(failure);
    }
  }
}
