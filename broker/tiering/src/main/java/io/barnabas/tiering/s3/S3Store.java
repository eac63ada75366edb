package io.barnabas.tiering.s3;

import io.barnabas.world.FileRegion;
import io.barnabas.world.ObjectStore;
import io.barnabas.world.Printable;
import io.barnabas.world.RegionStream;
import io.barnabas.world.World;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * A bucket of S3 or a compatible store. Uses only PutObject, GetObject, DeleteObject and
 * ListObjectsV2, without conditions. The SDK tries each request three times.
 */
final class S3Store implements ObjectStore {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int COPY_BYTES = 128 << 10;
  private static final int MAX_REASON_LENGTH = 400;

  private final String bucket;
  private final String root;
  private final WatchedHttpClient http;
  private final S3Client s3;

  /**
   * Creates a client for the bucket. A request fails once it has made no progress for the timeout.
   */
  S3Store(World world, S3Options options, Duration timeout) {
    bucket = options.bucket();
    root = options.prefix();
    http = new WatchedHttpClient(world, timeout);
    s3 = AwsClients.s3(options, http);
  }

  static ObjectStore open(World world, S3Options options) {
    return new S3Store(world, options, TIMEOUT);
  }

  @Override
  public void put(String key, List<FileRegion> content) throws IOException {
    long length = content.stream().mapToLong(FileRegion::length).sum();
    String md5 = Md5Utils.md5AsBase64(stream(content));
    RequestBody body =
        RequestBody.fromContentProvider(() -> stream(content), length, "application/octet-stream");
    call(
        "write",
        key,
        () -> s3.putObject(put -> put.bucket(bucket).key(root + key).contentMD5(md5), body));
  }

  private static InputStream stream(List<FileRegion> content) {
    return new BufferedInputStream(new RegionStream(content), COPY_BYTES) {
      // The SDK must ask for a new stream to repeat a body.
      @Override
      public boolean markSupported() {
        return false;
      }
    };
  }

  @Override
  public ByteBuffer get(String key, int maxBytes) throws IOException {
    return call(
        "read",
        key,
        () -> {
          try (var body = download(key, get -> {})) {
            Long length = body.response().contentLength();
            if (length == null || length > maxBytes) {
              throw new IOException("its length is unknown or above %s bytes".formatted(maxBytes));
            }
            ByteBuffer content = ByteBuffer.allocate(length.intValue());
            fill(body, content);
            return content.flip();
          }
        });
  }

  @Override
  public void read(String key, long position, ByteBuffer... targets) throws IOException {
    long end = position + Arrays.stream(targets).mapToLong(ByteBuffer::remaining).sum();
    String range = position + "-" + (end - 1);
    call(
        "read",
        key,
        () -> {
          try (ResponseInputStream<GetObjectResponse> body =
              download(key, get -> get.range("bytes=" + range))) {
            String sent = Objects.requireNonNullElse(body.response().contentRange(), "bytes 0-");
            if (!sent.startsWith("bytes " + position + "-")) {
              throw new IOException("the store sent another range than " + range);
            }
            fill(body, targets);
            return targets;
          }
        });
  }

  /**
   * Sends a GetObject request and returns the body's stream. The caller reads it at once, so the
   * SDK's timer that closes unread bodies is disabled.
   */
  private ResponseInputStream<GetObjectResponse> download(
      String key, Consumer<GetObjectRequest.Builder> details) {
    return s3.getObject(
        details.andThen(get -> get.bucket(bucket).key(root + key)),
        ResponseTransformer.toInputStream(Duration.ZERO));
  }

  private static void fill(InputStream body, ByteBuffer... targets) throws IOException {
    byte[] part = new byte[COPY_BYTES];
    for (ByteBuffer target : targets) {
      while (target.hasRemaining()) {
        int count = body.read(part, 0, Math.min(part.length, target.remaining()));
        if (count < 0) {
          throw new EOFException("the response ends too early");
        }
        target.put(part, 0, count);
      }
    }
  }

  @Override
  public void delete(String key) throws IOException {
    try {
      call("delete", key, () -> s3.deleteObject(delete -> delete.bucket(bucket).key(root + key)));
    } catch (NoSuchFileException e) {
      // Unlike S3, some stores report that the object is gone already.
    }
  }

  @Override
  public List<String> list(String prefix, String after) throws IOException {
    return call("list", prefix, () -> page(root + prefix, after.isEmpty() ? "" : root + after));
  }

  private List<String> page(String prefix, String after) throws IOException {
    ListObjectsV2Request.Builder request =
        ListObjectsV2Request.builder().bucket(bucket).prefix(prefix);
    if (!after.isEmpty()) {
      request.startAfter(after);
    }
    // S3 may send empty pages before the end.
    for (ListObjectsV2Response page : s3.listObjectsV2Paginator(request.build())) {
      if (page.isTruncated() == null) {
        throw new IOException("the response is not a list of objects");
      }
      List<String> keys = page.contents().stream().map(object -> object.key()).toList();
      if (keys.stream().anyMatch(key -> !key.startsWith(prefix) || key.equals(after))) {
        throw new IOException("the store listed keys that were not asked for");
      }
      // A console stores a folder as an object, which has no key below the prefix.
      List<String> below =
          keys.stream()
              .map(key -> key.substring(root.length()))
              .filter(key -> !key.isEmpty())
              .toList();
      if (!below.isEmpty()) {
        return below;
      }
    }
    return List.of();
  }

  private <T> T call(String verb, String key, Callable<T> request) throws IOException {
    String url = "s3://" + bucket + "/" + root + key;
    try {
      return request.call();
    } catch (NoSuchKeyException e) {
      throw new NoSuchFileException(url, null, "the object does not exist");
    } catch (Exception e) {
      // For bad credentials and malformed responses, the SDK throws many unchecked types.
      String reason = Objects.requireNonNullElse(e.getMessage(), e.toString());
      throw new IOException(
          "Cannot %s %s: %s".formatted(verb, url, Printable.line(reason, MAX_REASON_LENGTH)), e);
    }
  }

  @Override
  public void close() {
    http.close();
    s3.close();
  }
}
