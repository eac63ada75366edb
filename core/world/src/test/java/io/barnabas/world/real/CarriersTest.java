package io.barnabas.world.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.DiskFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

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

  /** Opening a named pipe blocks in the kernel until it has a writer, as a stalled disk would. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void virtualThreadsRunWhileMoreFileCallsBlockThanThereAreCarriers(@TempDir Path folder)
      throws Exception {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    RealDisk disk = new RealDisk();
    int calls = Runtime.getRuntime().availableProcessors() + 2;
    CountDownLatch begun = new CountDownLatch(calls);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<DiskFile>> opened = new ArrayList<>();
      for (int i = 0; i < calls; i++) {
        opened.add(
            threads.submit(() -> {
              begun.countDown();
              return disk.openForRead(pipe);
            }));
      }
      boolean haveAllBegun = begun.await(1, TimeUnit.MINUTES);
      try (var _ = FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        for (Future<DiskFile> each : opened) {
          each.get().close();
        }
      }
      assertThat(haveAllBegun).isTrue();
    }
  }

  @Test
  void aHungDeviceDoesNotHoldUpTheCallsForAnother() throws Exception {
    Carriers carriers = new Carriers(1);
    CountDownLatch begun = new CountDownLatch(Carriers.MAX_PLATFORM_THREADS);
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    Carriers.FileCall<Boolean> hanging =
        () -> {
          begun.countDown();
          return released.join();
        };
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < 2 * Carriers.MAX_PLATFORM_THREADS; i++) {
          var _ = threads.submit(() -> carriers.forDevice("hung").run(hanging));
        }
        begun.await();

        assertThat(threads.submit(() -> carriers.forDevice("other").run(() -> "done")))
            .succeedsWithin(1, TimeUnit.MINUTES)
            .isEqualTo("done");
      } finally {
        released.complete(true);
      }
    }
  }

  @Test
  void theCallerGetsAFailureAsItWasThrown() {
    Carriers carriers = new Carriers(1);
    IOException failure = new NoSuchFileException("gone");
    Callable<Boolean> failing =
        () ->
            carriers.run(() -> {
              throw failure;
            });
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThatThrownBy(() -> threads.submit(failing).get()).cause().isSameAs(failure);
    }
  }
}
