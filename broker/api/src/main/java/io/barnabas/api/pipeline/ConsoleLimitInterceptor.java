package io.barnabas.api.pipeline;

import io.barnabas.api.Handler;
import io.barnabas.api.InterceptedCall;
import io.barnabas.net.ApiHandler;
import io.barnabas.net.Call;
import io.barnabas.net.Client;
import io.barnabas.world.HeapShare;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;

/**
 * Sends the web console MESSAGE_TOO_LARGE in place of a long response. The console parses responses
 * in a node's heap, and Kafka's admin client has no limit of its own.
 */
final class ConsoleLimitInterceptor<Q extends ApiMessage> extends Handler<Q> {
  private static final int VIEWS_AT_ONCE = 6;

  /** A response of short entries takes about so many times its length once it is parsed. */
  private static final int PARSED_FACTOR = 8;

  /** A smaller heap runs fewer views. This is enough for a group with 20,000 offsets. */
  private static final long MIN_LIMIT_BYTES = 512 << 10;

  private final ApiHandler<Q> next;
  private final long limitBytes =
      Math.max(MIN_LIMIT_BYTES, HeapShare.CONSOLE.bytes() / VIEWS_AT_ONCE / PARSED_FACTOR);

  ConsoleLimitInterceptor(ApiHandler<Q> next) {
    super(next);
    this.next = next;
  }

  /**
   * The reads whose length users choose. The limit on partitions already bounds the responses that
   * list partitions or replicas. A refused Metadata request would also look like an empty cluster.
   */
  static boolean limits(ApiKeys api) {
    return switch (api) {
      case OFFSET_FETCH,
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
                call, response -> call.answer(limited(request, response, call.version())))
            : call);
  }

  private ApiMessage limited(Q request, ApiMessage response, short version) {
    try {
      response.addSize(new LimitedSize(limitBytes), new ObjectSerializationCache(), version);
      return response;
    } catch (RecordTooLargeException e) {
      return AbstractRequest.parseRequest(
              api(), version, MessageUtil.toByteBufferAccessor(request, version))
          .request
          .getErrorResponse(0, e)
          .data();
    }
  }

  /** Stops at the limit, because measuring a response copies its texts. */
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
