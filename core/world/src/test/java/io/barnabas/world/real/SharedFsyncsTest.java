package io.barnabas.world.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.barnabas.world.TooManyFilesException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SharedFsyncsTest {
  private static final Path DIRECTORY = Path.of("directory");

  private final AtomicInteger fsynced = new AtomicInteger();

  @Test
  void whoComesWhileOneIsUnderWaySharesTheNext() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch goOn = new CountDownLatch(1);
    SharedFsyncs fsyncs =
        new SharedFsyncs(directory -> {
          if (fsynced.incrementAndGet() == 1) {
            begun.countDown();
            await(goOn);
          }
        });
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<CompletableFuture<Void>> done = new ArrayList<>();
      done.add(CompletableFuture.runAsync(() -> fsync(fsyncs), threads));
      begun.await();
      for (int i = 0; i < 3; i++) {
        done.add(CompletableFuture.runAsync(() -> fsync(fsyncs), threads));
      }
      while (fsyncs.waitingThreadCount(DIRECTORY) < 3) {
        Thread.onSpinWait();
      }
      goOn.countDown();
      done.forEach(CompletableFuture::join);
    }
    assertThat(fsynced).hasValue(2);
  }

  @Test
  void whoComesLaterHasOneOfItsOwn() throws IOException {
    SharedFsyncs fsyncs = new SharedFsyncs(directory -> fsynced.incrementAndGet());
    fsyncs.fsync(DIRECTORY);
    fsyncs.fsync(DIRECTORY);
    assertThat(fsynced).hasValue(2);
  }

  @Test
  void aFailedFsyncIsNotRepeated() {
    SharedFsyncs fsyncs =
        new SharedFsyncs(directory -> {
          if (fsynced.incrementAndGet() == 1) {
            throw new IOException("Input/output error");
          }
        });
    assertThatThrownBy(() -> fsyncs.fsync(DIRECTORY)).hasMessage("Input/output error");
    assertThatThrownBy(() -> fsyncs.fsync(DIRECTORY)).hasMessage("Input/output error");
    assertThat(fsynced).hasValue(1);
  }

  @Test
  void aDirectoryThatCouldNotBeOpenedIsTriedAgain() throws IOException {
    SharedFsyncs fsyncs =
        new SharedFsyncs(directory -> {
          if (fsynced.incrementAndGet() == 1) {
            throw new TooManyFilesException(directory, "Too many open files", false);
          }
        });
    assertThatThrownBy(() -> fsyncs.fsync(DIRECTORY)).isInstanceOf(TooManyFilesException.class);
    fsyncs.fsync(DIRECTORY);
    assertThat(fsynced).hasValue(2);
  }

  private static void fsync(SharedFsyncs fsyncs) {
    try {
      fsyncs.fsync(DIRECTORY);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
