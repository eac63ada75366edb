package io.barnabas.console.endpoint;

import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * One operation of the JSON API. Routing, the reading of its input, access checks and the OpenAPI
 * description are all derived from this declaration.
 *
 * <p>The input is one record. A component that the path names, as {@code /topics/{topic}} does,
 * comes from there. The others come from the query for GET and DELETE, and from the JSON body for
 * POST and PUT. An {@code Optional}, a {@code List}, a {@code Map} or a {@code boolean} may be left
 * out. Names of groups, clients and users never go in a path, because browsers and proxies rewrite
 * segments such as {@code ..} and {@code a%2Fb}.
 *
 * @param path below {@code /api/v1}
 * @param summary one sentence for the OpenAPI description
 * @param result for an export, the type of each line
 */
public record Endpoint<I extends Record, R extends Record>(
    Method method,
    String path,
    Kind kind,
    String summary,
    Class<I> input,
    Class<R> result,
    Action<I, R> action) {

  public enum Method {
    GET,
    POST,
    PUT,
    DELETE
  }

  /** What an endpoint does. Permission for one kind includes those before it. */
  public enum Kind {
    /** Reads the state of the cluster. */
    STATE,
    /** Reads the keys, values or headers of records. */
    RECORDS,
    /** Changes the cluster, or writes records. */
    CHANGES
  }

  /** Marks a component of an input whose texts may fill the body. They must not be names. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.RECORD_COMPONENT)
  public @interface LongText {}

  /** The input of an endpoint that needs none. */
  public record NoInput() {}

  /**
   * The code behind an endpoint. It runs on a platform thread of its own and may block, but must
   * end within a minute.
   */
  public sealed interface Action<I, R> {}

  /** An endpoint action that returns a single JSON result. */
  @FunctionalInterface
  public non-sealed interface Handler<I, R> extends Action<I, R> {
    R handle(Caller caller, I input) throws IOException;
  }

  /**
   * A handler that keeps records in the heap for a long time. It shares one worker thread with the
   * exports.
   */
  @FunctionalInterface
  public interface Transfer<I, R> extends Handler<I, R> {}

  /**
   * A handler that only reads a little of this process's memory. It needs no worker thread, so slow
   * requests cannot hold it up.
   */
  @FunctionalInterface
  public interface Local<I, R> extends Handler<I, R> {}

  /**
   * An endpoint action that streams any number of results as a JSON lines download. The browser
   * does not parse the file, so 64-bit numbers stay numbers, as in the commands' output.
   */
  @FunctionalInterface
  public non-sealed interface Exporter<I, R> extends Action<I, R> {
    /**
     * Writes the results as lines. A failure before the first line becomes an error response, and a
     * later one aborts the download.
     */
    void export(Caller caller, I input, Lines<R> lines) throws IOException;
  }

  /** Takes the lines of an export. */
  @FunctionalInterface
  public interface Lines<R> {
    /**
     * Sends one line of the export, and blocks while the HTTP client is not reading.
     *
     * @throws IOException if the client has disconnected
     */
    void write(R line) throws IOException;
  }

  public Endpoint {
    if (method == Method.GET && kind == Kind.CHANGES) {
      throw new IllegalArgumentException("a GET must not change anything: " + path);
    }
  }

  /** A GET that reads the state of the cluster. */
  public static <I extends Record, R extends Record> Endpoint<I, R> state(
      String path, String summary, Class<I> input, Class<R> result, Handler<I, R> handler) {
    return new Endpoint<>(Method.GET, path, Kind.STATE, summary, input, result, handler);
  }

  /** A {@link #state} that never asks the cluster. */
  public static <I extends Record, R extends Record> Endpoint<I, R> local(
      String path, String summary, Class<I> input, Class<R> result, Local<I, R> handler) {
    return state(path, summary, input, result, handler);
  }

  /** A GET that reads records. */
  public static <I extends Record, R extends Record> Endpoint<I, R> records(
      String path, String summary, Class<I> input, Class<R> result, Handler<I, R> handler) {
    return new Endpoint<>(Method.GET, path, Kind.RECORDS, summary, input, result, handler);
  }

  /** A POST that only reads records, for an input that is too long for a query. */
  public static <I extends Record, R extends Record> Endpoint<I, R> search(
      String path, String summary, Class<I> input, Class<R> result, Handler<I, R> handler) {
    return new Endpoint<>(Method.POST, path, Kind.RECORDS, summary, input, result, handler);
  }

  /** A GET that downloads records. It ends if it writes nothing for five minutes. */
  public static <I extends Record, R extends Record> Endpoint<I, R> export(
      String path, String summary, Class<I> input, Class<R> line, Exporter<I, R> exporter) {
    return new Endpoint<>(Method.GET, path, Kind.RECORDS, summary, input, line, exporter);
  }

  /** Declares a POST endpoint that changes the cluster. Its input is in the path and the body. */
  public static <I extends Record, R extends Record> Endpoint<I, R> post(
      String path, String summary, Class<I> input, Class<R> result, Handler<I, R> handler) {
    return new Endpoint<>(Method.POST, path, Kind.CHANGES, summary, input, result, handler);
  }

  /** A {@link #post} that reads and writes many records. */
  public static <I extends Record, R extends Record> Endpoint<I, R> transfer(
      String path, String summary, Class<I> input, Class<R> result, Transfer<I, R> handler) {
    return post(path, summary, input, result, handler);
  }

  /** Declares a PUT endpoint for an idempotent change. Its input is in the path and the body. */
  public static <I extends Record, R extends Record> Endpoint<I, R> put(
      String path, String summary, Class<I> input, Class<R> result, Handler<I, R> handler) {
    return new Endpoint<>(Method.PUT, path, Kind.CHANGES, summary, input, result, handler);
  }

  /** A deletion, whose input is in the path and the query. */
  public static <I extends Record, R extends Record> Endpoint<I, R> delete(
      String path, String summary, Class<I> input, Class<R> result, Handler<I, R> handler) {
    return new Endpoint<>(Method.DELETE, path, Kind.CHANGES, summary, input, result, handler);
  }

  /** Whether the input that the path does not name is in a JSON body, and not in the query. */
  public boolean hasBody() {
    return method == Method.POST || method == Method.PUT;
  }
}
