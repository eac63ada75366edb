package io.barnabas.tiering.s3;

import io.barnabas.world.Monitor;
import io.barnabas.world.World;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * An HTTP client for the AWS SDK that aborts requests that make no progress, and all requests when
 * it is closed. The JDK has no timeout for writes. The SDK's timeouts interrupt the thread, which
 * would close the segment file that it reads. So another thread sends each request, and the caller
 * monitors it.
 */
final class WatchedHttpClient implements SdkHttpClient {
  private final World world;
  private final Duration timeout;
  private final SdkHttpClient http;
  private final Monitor monitor;
  private volatile boolean isClosed;

  WatchedHttpClient(World world, Duration timeout) {
    this.world = world;
    this.timeout = timeout;
    monitor = world.threads().newMonitor();
    http =
        UrlConnectionHttpClient.builder()
            .connectionTimeout(timeout)
            .socketTimeout(timeout)
            .proxyConfiguration(proxy -> proxy.useEnvironmentVariablesValues(false))
            .build();
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    if (isClosed) {
      throw NonRetryableException.create("the node is stopping");
    }
    // A download of records needs only the socket's timeout, and no stop waits for it.
    boolean isDownload = request.httpRequest().firstMatchingHeader("Range").isPresent();
    return isDownload ? http.prepareRequest(request) : new Exchange(request);
  }

  @Override
  public void close() {
    monitor.update(() -> isClosed = true);
    http.close();
  }

  private final class Exchange implements ExecutableHttpRequest {
    private final ExecutableHttpRequest request;
    private volatile long deadlineNanos;

    Exchange(HttpExecuteRequest given) {
      HttpExecuteRequest.Builder copy = HttpExecuteRequest.builder().request(given.httpRequest());
      given
          .contentStreamProvider()
          .ifPresent(body -> copy.contentStreamProvider(() -> watched(body.newStream())));
      request = http.prepareRequest(copy.build());
    }

    private InputStream watched(InputStream body) {
      return new FilterInputStream(body) {
        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
          extendDeadline();
          return super.read(target, offset, length);
        }
      };
    }

    private void extendDeadline() {
      deadlineNanos = world.clock().nanoTime() + timeout.toNanos();
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
      FutureTask<HttpExecuteResponse> response =
          new FutureTask<>(request) {
            @Override
            protected void done() {
              monitor.runLocked(monitor::signalAll);
            }
          };
      extendDeadline();
      world.threads().startPlatform("barnabas-s3-request", response);
      monitor.runLocked(() -> await(response));
      if (!response.isDone()) {
        abort();
        throw new SocketTimeoutException("the store does not respond");
      }
      if (response.state() == Future.State.FAILED) {
        throw new IOException(response.exceptionNow());
      }
      return response.resultNow();
    }

    private void await(Future<?> response) {
      while (!response.isDone() && !isClosed && deadlineNanos - world.clock().nanoTime() > 0) {
        monitor.awaitUntil(deadlineNanos);
      }
    }

    /**
     * Aborts the request on another thread, because closing a TLS socket waits for a blocked write.
     * The abort can fail in a race with the sender, whose request has then ended anyway.
     */
    @Override
    public void abort() {
      world.threads().startVirtual("barnabas-s3-abort", new FutureTask<>(request::abort, true));
    }
  }
}
