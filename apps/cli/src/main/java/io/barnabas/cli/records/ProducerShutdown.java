package io.barnabas.cli.records;

import io.barnabas.cli.client.ClientFactory;
import io.barnabas.cli.text.Progress;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.producer.Producer;

/**
 * Closes a producer when its work is done, or when the process is told to stop. After a stop it
 * prints which lines were written, so that the user can write the rest later.
 */
final class ProducerShutdown {
  private final Producer<byte[], byte[]> producer;
  private final Progress progress;
  private final Acknowledgements done;
  private final Thread whenStopped = new Thread(this::closeOnSignal, "stop");

  ProducerShutdown(Producer<byte[], byte[]> producer, Progress progress, Acknowledgements done) {
    this.producer = producer;
    this.progress = progress;
    this.done = done;
    Runtime.getRuntime().addShutdownHook(whenStopped);
  }

  /** Closes the producer; never returns if the process is being stopped. */
  void closeAfterCompletion() {
    try {
      Runtime.getRuntime().removeShutdownHook(whenStopped);
    } catch (IllegalStateException e) {
      blockUntilJvmExits();
    }
    close();
  }

  private void closeOnSignal() {
    close();
    System.err.println("Stopped. " + done.describeWrittenLines());
  }

  private void close() {
    producer.close(ClientFactory.closeTimeout());
    progress.eraseLine();
  }

  /**
   * Blocks forever, because the JVM is shutting down: the shutdown hook prints the summary, and
   * then the process ends.
   */
  private static void blockUntilJvmExits() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      throw new IllegalStateException("the program never interrupts a thread", e);
    }
  }
}
