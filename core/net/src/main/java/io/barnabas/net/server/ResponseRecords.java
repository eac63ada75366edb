package io.barnabas.net.server;

import io.barnabas.net.StoredRecords;
import io.barnabas.world.FileRegion;
import io.barnabas.world.MemoryFile;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.jspecify.annotations.Nullable;

/** Releases stored records in responses. */
public final class ResponseRecords {
  private ResponseRecords() {}

  /** Closes the stored records of a response that was sent or will never be sent. */
  public static void close(@Nullable ApiMessage response) {
    if (response instanceof FetchResponseData fetch) {
      for (var topic : fetch.responses()) {
        topic.partitions().forEach(partition -> close(partition.records()));
      }
    } else if (response instanceof ShareFetchResponseData fetch) {
      for (var topic : fetch.responses()) {
        topic.partitions().forEach(partition -> close(partition.records()));
      }
    }
  }

  private static void close(@Nullable BaseRecords records) {
    if (records instanceof StoredRecords stored) {
      stored.close();
    }
  }

  /**
   * Returns one of the files that the response keeps pinned in the cache of tiered storage, or
   * empty if it pins none.
   */
  static Optional<MemoryFile> pinnedFile(@Nullable ApiMessage response) {
    Optional<MemoryFile> found = Optional.empty();
    if (response instanceof FetchResponseData fetch) {
      for (var topic : fetch.responses()) {
        for (var partition : topic.partitions()) {
          found = found.isPresent() ? found : cachedFile(partition.records());
        }
      }
    } else if (response instanceof ShareFetchResponseData fetch) {
      for (var topic : fetch.responses()) {
        for (var partition : topic.partitions()) {
          found = found.isPresent() ? found : cachedFile(partition.records());
        }
      }
    }
    return found;
  }

  private static Optional<MemoryFile> cachedFile(@Nullable BaseRecords records) {
    if (records instanceof StoredRecords stored) {
      for (FileRegion region : stored.regions()) {
        if (region.file() instanceof MemoryFile file) {
          return Optional.of(file);
        }
      }
    }
    return Optional.empty();
  }
}
