package io.barnabas.api.pipeline;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import java.util.List;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Replaces an overly large response to the web console with MESSAGE_TOO_LARGE. The console parses
 * responses in a node's heap, and Kafka's admin client has no size limit.
 */
final class ConsoleLimitInterceptor<Q extends ApiMessage> extends Handler<Q> {
  /**
   * One parsed response may use a tenth of the console's heap share, because six views run at a
   * time beside searches and exports.
   */
  private static final int PARTS = 10;

  /**
   * A parsed response that lists partitions may use half of the console's heap share, because most
   * views need that list.
   */
  private static final int PARTS_FOR_PARTITIONS = 2;

  /**
   * A parsed response with short entries takes about this many times its serialized size in the
   * heap.
   */
  private static final int PARSED_FACTOR = 8;

  /**
   * The lowest limit on a response, enough for a group with 20,000 offsets. A small heap can afford
   * it because it runs fewer views at a time.
   */
  private static final long MIN_LIMIT_BYTES = 512 << 10;

  private final ApiHandler<Q> next;
  private final long limitBytes;

  /**
   * Derives the limit on one response from the heap bytes that the console has for all its
   * requests.
   */
  ConsoleLimitInterceptor(ApiHandler<Q> next, long consoleBytes) {
    super(next);
    this.next = next;
    boolean listsPartitions = api() == ApiKeys.METADATA || api() == ApiKeys.DESCRIBE_LOG_DIRS;
    long parsedBytes = consoleBytes / (listsPartitions ? PARTS_FOR_PARTITIONS : PARTS);
    limitBytes = Math.max(MIN_LIMIT_BYTES, parsedBytes / PARSED_FACTOR);
  }

  /**
   * Returns whether responses of this API are limited. These are the read APIs whose response size
   * depends on what users have created.
   */
  static boolean appliesTo(ApiKeys api) {
    return switch (api) {
      case METADATA,
          DESCRIBE_LOG_DIRS,
          OFFSET_FETCH,
          LIST_GROUPS,
          DESCRIBE_GROUPS,
          CONSUMER_GROUP_DESCRIBE,
          STREAMS_GROUP_DESCRIBE,
          SHARE_GROUP_DESCRIBE,
          DESCRIBE_SHARE_GROUP_OFFSETS,
          LIST_TRANSACTIONS,
          DESCRIBE_TRANSACTIONS,
          DESCRIBE_PRODUCERS,
          DESCRIBE_ACLS,
          DESCRIBE_CONFIGS,
          DESCRIBE_CLIENT_QUOTAS,
          DESCRIBE_USER_SCRAM_CREDENTIALS ->
          true;
      default -> false;
    };
  }

  @Override
  public void handle(Q request, Call call) {
    next.handle(
        request,
        call.clientId().startsWith(Client.CONSOLE_ID_PREFIX)
            ? new InterceptedCall(
                call,
                response -> call.respond(replaceIfTooLarge(request, response, call.version())))
            : call);
  }

  ApiMessage replaceIfTooLarge(Q request, ApiMessage response, short version) {
    try {
      response.addSize(new LimitedSize(limitBytes), new ObjectSerializationCache(), version);
      return response;
    } catch (RecordTooLargeException e) {
      if (response instanceof MetadataResponseData metadata) {
        return withoutPartitions(metadata);
      }
      return AbstractRequest.parseRequest(
              api(), version, MessageUtil.toByteBufferAccessor(request, version))
          .request
          .getErrorResponse(0, e)
          .data();
    }
  }

  /**
   * Removes the partitions from an overly large Metadata response. The brokers and topic names
   * stay, because otherwise the cluster would appear empty.
   */
  private static ApiMessage withoutPartitions(MetadataResponseData metadata) {
    for (MetadataResponseData.MetadataResponseTopic topic : metadata.topics()) {
      if (!topic.partitions().isEmpty()) {
        topic.setPartitions(List.of()).setErrorCode(Errors.MESSAGE_TOO_LARGE.code());
      }
    }
    return metadata;
  }

  /**
   * Measures a response, and throws as soon as the limit is exceeded, because measuring copies the
   * response's strings.
   */
  private static final class LimitedSize extends MessageSizeAccumulator {
    private final long limitBytes;

    LimitedSize(long limitBytes) {
      this.limitBytes = limitBytes;
    }

    @Override
    public void addBytes(int bytes) {
      super.addBytes(bytes);
      if (totalSize() > limitBytes) {
        throw new RecordTooLargeException(
            "The response exceeds the console's limit of %s bytes.".formatted(limitBytes));
      }
    }
  }
}
