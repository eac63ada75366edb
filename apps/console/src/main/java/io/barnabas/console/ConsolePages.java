package io.barnabas.console;

import io.barnabas.console.web.WebConsole;
import io.barnabas.net.http.HttpServer;
import io.barnabas.net.http.Reply;
import io.barnabas.net.http.Request;
import io.barnabas.net.http.RequestHead;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of browsers and of the API to the web console, which it makes at the first of
 * them. Until then the console costs no class and no thread. Thread-safe.
 */
public final class ConsolePages implements HttpServer.Pages, AutoCloseable {
  private final Supplier<WebConsole> factory;
  private final HttpServer.Pages others;
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable WebConsole console;

  /**
   * Creates the dispatcher without creating the web console yet.
   *
   * @param others handles all requests that are not for the console
   */
  public ConsolePages(Supplier<WebConsole> factory, HttpServer.Pages others) {
    this.factory = factory;
    this.others = others;
  }

  @Override
  public void respond(Request request, Reply reply) throws IOException {
    RequestHead head = request.head();
    if (head.path().startsWith("/api/")
        || head.path().startsWith("/static/")
        || (head.path().equals("/") && head.headerContains("accept", "text/html"))) {
      console().respond(request, reply);
    } else {
      others.respond(request, reply);
    }
  }

  private WebConsole console() {
    lock.lock();
    try {
      if (console == null) {
        console = factory.get();
      }
      return console;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    lock.lock();
    try {
      if (console != null) {
        console.close();
      }
    } finally {
      lock.unlock();
    }
  }
}
