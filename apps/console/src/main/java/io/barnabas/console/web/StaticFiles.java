package io.barnabas.console.web;

import io.barnabas.net.http.Reply;
import io.barnabas.net.http.RequestHead;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** The page's own files and its libraries, from the class path. Thread-safe. */
final class StaticFiles {
  private static final String OWN = "/io/barnabas/console/page/";
  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

  private static final Map<String, String> ELSEWHERE =
      Map.of(
          "/", OWN + "index.html",
          "/static/vendor/preact.js",
              "/META-INF/resources/_static/htm/3.1.1/preact/standalone.module.js",
          "/static/vendor/uplot.js", UPLOT + "uPlot.esm.js",
          "/static/vendor/uplot.css", UPLOT + "uPlot.min.css");

  /**
   * Matches the URL paths of the console's own static files. It allows no {@code ..}, so a request
   * cannot leave their directory.
   */
  private static final Pattern OWN_PATH =
      Pattern.compile("/static/((?:[\\w-]{1,64}/){0,4}[\\w-]{1,64}\\.(?:js|css|svg))");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml");

  private record File(String type, ByteBuffer content, String tag) {}

  /**
   * The loaded files by resource name, shared by all responses. Only existing files are cached, so
   * requests cannot make the map grow without bound.
   */
  private final Map<String, File> byResource = new ConcurrentHashMap<>();

  void respond(RequestHead head, Reply reply) throws IOException {
    Matcher own = OWN_PATH.matcher(head.path());
    String resource = ELSEWHERE.getOrDefault(head.path(), own.matches() ? OWN + own.group(1) : "");
    Optional<File> file = resource.isEmpty() ? Optional.empty() : file(resource);
    if (!head.isGetOrHead()) {
      reply.sendText(Reply.METHOD_NOT_ALLOWED, "Only GET and HEAD are served here.\n");
    } else if (file.isEmpty()) {
      reply.sendText(Reply.NOT_FOUND, "There is no such file.\n");
    } else {
      reply.addHeader("Cache-Control", "no-cache");
      reply.addHeader("ETag", file.get().tag());
      int status =
          head.headerContains("if-none-match", file.get().tag()) ? Reply.NOT_MODIFIED : Reply.OK;
      reply.sendWhole(status, file.get().type(), file.get().content().array());
    }
  }

  private Optional<File> file(String resource) throws IOException {
    if (!byResource.containsKey(resource)) {
      try (InputStream in = StaticFiles.class.getResourceAsStream(resource)) {
        if (in != null) {
          byte[] content = in.readAllBytes();
          CRC32C sum = new CRC32C();
          sum.update(content);
          String type = TYPES.getOrDefault(resource.substring(resource.lastIndexOf('.') + 1), "");
          String tag = '"' + Long.toHexString(sum.getValue()) + '"';
          byResource.putIfAbsent(resource, new File(type, ByteBuffer.wrap(content), tag));
        }
      }
    }
    return Optional.ofNullable(byResource.get(resource));
  }
}
