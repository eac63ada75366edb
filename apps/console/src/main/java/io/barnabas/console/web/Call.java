package io.barnabas.console.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.barnabas.console.endpoint.ApiException;
import io.barnabas.console.endpoint.ApiException.Code;
import io.barnabas.console.endpoint.Caller;
import io.barnabas.console.endpoint.Endpoint;
import io.barnabas.console.endpoint.Endpoint.Exporter;
import io.barnabas.console.endpoint.Endpoint.Handler;
import io.barnabas.net.http.Reply;
import io.barnabas.net.http.Request;
import io.barnabas.reports.json.Json;
import io.barnabas.world.Clock;
import io.barnabas.world.Printable;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** One admitted request to an endpoint: reads its input, runs it, and sends its result. */
record Call(Router.Match match, Request request, Reply reply) {
  static final String JSON_LINES = "application/jsonl";

  private static final int MAX_SHORT_BODY_BYTES = 8 << 10;
  private static final int MAX_NEEDLESS_BODY_BYTES = 4 << 10;
  private static final long HANDLER_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(90);
  private static final long EXPORT_SILENCE_NANOS = TimeUnit.MINUTES.toNanos(5);

  /**
   * The timeout for writing a response. An HTTP client that does not read occupies a worker for at
   * most this long.
   */
  private static final long WRITE_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /**
   * The timeout for reading a request body. It is shorter than the wait for a worker, so that slow
   * bodies ahead in the queue do not make a request time out.
   */
  private static final long BODY_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long one export waits for its client in all. */
  private static final long EXPORT_WAIT_NANOS = TimeUnit.MINUTES.toNanos(10);

  /**
   * Reads a small request body before the request waits for a worker. Larger bodies are read by the
   * worker, which bounds the heap that they use.
   */
  void readShortBody() throws IOException {
    reply.resetDeadline(BODY_LIMIT_NANOS);
    request.readShortBody(MAX_SHORT_BODY_BYTES);
    reply.resetDeadline(HANDLER_LIMIT_NANOS);
  }

  void run(Caller caller, int maxBodyBytes) throws IOException {
    try {
      run(match.endpoint(), caller, maxBodyBytes);
    } catch (RuntimeException e) {
      throw MissingAcls.explain(match.endpoint(), LargeViews.explain(match.endpoint().path(), e));
    }
  }

  private <I extends Record, R extends Record> void run(
      Endpoint<I, R> endpoint, Caller caller, int maxBodyBytes) throws IOException {
    String query = request.head().query();
    reply.resetDeadline(BODY_LIMIT_NANOS);
    byte[] body = request.body(endpoint.hasBody() ? maxBodyBytes : MAX_NEEDLESS_BODY_BYTES);
    if (endpoint.hasBody() ? !query.isEmpty() : body.length > 0) {
      throw new ApiException(
          Code.BAD_REQUEST,
          endpoint.hasBody()
              ? "This endpoint takes a JSON body, and no query."
              : "This endpoint takes a query, and no body.");
    }
    I input = Inputs.read(endpoint.input(), match.variables(), query, body);
    switch (endpoint.action()) {
      case Handler<I, R> handler -> {
        reply.resetDeadline(HANDLER_LIMIT_NANOS);
        R result = handler.handle(caller, input);
        reply.resetDeadline(WRITE_LIMIT_NANOS);
        reply.sendChunked(
            Reply.JSON,
            target -> {
              PartWriter out = new PartWriter(target, caller.world().clock());
              Json.write(result, true, out);
              out.endLine();
              out.flush();
            });
      }
      case Exporter<I, R> exporter -> {
        reply.resetDeadline(EXPORT_SILENCE_NANOS);
        reply.sendChunked(JSON_LINES, target -> export(exporter, caller, input, target));
      }
    }
  }

  private <I, R> void export(Exporter<I, R> exporter, Caller caller, I input, Reply.Target target)
      throws IOException {
    String name = match.variables().getOrDefault("topic", "export").replaceAll("[^\\w.-]", "_");
    Clock clock = caller.world().clock();
    AtomicLong waitedNanos = new AtomicLong();
    PartWriter out =
        new PartWriter(
            part -> {
              if (!reply.hasBegun()) {
                reply.addHeader(
                    "Content-Disposition", "attachment; filename=\"" + name + ".jsonl\"");
              }
              reply.resetDeadline(WRITE_LIMIT_NANOS);
              long beganNanos = clock.nanoTime();
              target.write(part);
              if (waitedNanos.addAndGet(clock.nanoTime() - beganNanos) > EXPORT_WAIT_NANOS) {
                throw new IOException("the client reads the export too slowly");
              }
              reply.resetDeadline(EXPORT_SILENCE_NANOS);
            },
            clock);
    exporter.export(
        caller,
        input,
        line -> {
          Json.write(line, false, out);
          out.endLine();
        });
    out.flush();
  }

  /**
   * Sends JSON in parts, so that no response is in the heap as a whole. Escapes the characters that
   * would act on a terminal.
   */
  private static final class PartWriter extends Writer {
    private static final int PART_CHARACTERS = 32 << 10;

    /** The time after which complete lines are sent even if the buffer is not full. */
    private static final long PART_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Reply.Target target;
    private final Clock clock;
    private final StringBuilder part = new StringBuilder();
    private long dueNanos;

    PartWriter(Reply.Target target, Clock clock) {
      this.target = target;
      this.clock = clock;
      dueNanos = clock.nanoTime();
    }

    @Override
    public void write(char[] text, int offset, int length) throws IOException {
      part.append(Printable.line(new String(text, offset, length)));
      if (part.length() >= PART_CHARACTERS
          && !Character.isHighSurrogate(part.charAt(part.length() - 1))) {
        flush();
      }
    }

    void endLine() throws IOException {
      part.append('\n');
      if (clock.nanoTime() - dueNanos >= 0) {
        flush();
      }
    }

    @Override
    public void flush() throws IOException {
      target.write(ByteBuffer.wrap(part.toString().getBytes(UTF_8)));
      part.setLength(0);
      dueNanos = clock.nanoTime() + PART_NANOS;
    }

    @Override
    public void close() {
      // The reply ends the response.
    }
  }
}
