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
 * Sends the web console MESSAGE_TOO_LARGE in place of a long response. The console parses responses
 * in a node's heap, and Kafka's admin client has no limit of its own.
 */
final class ConsoleLimitInterceptor<Q extends ApiMessage> extends Handler<Q> {
  /** Six views run at a time, beside searches and exports. */
  private static final int PARTS = 10;

  /** Every cluster has partitions, and most views list them. So they may take half of the heap. */
  private static final int PARTS_FOR_PARTITIONS = 2;

  /** A response of short entries takes about so many times its length once it is parsed. */
  private static final int PARSED_FACTOR = 8;

  /** A smaller heap runs fewer views. This is enough for a group with 20,000 offsets. */
  private static final long MIN_LIMIT_BYTES = 512 << 10;

  private final ApiHandler<Q> next;
  private final long limitBytes;

  /** The console has so much heap for all its requests. */
  ConsoleLimitInterceptor(ApiHandler<Q> next, long consoleBytes) {
    super(next);
    this.next = next;
    boolean listsPartitions = api() == ApiKeys.METADATA || api() == ApiKeys.DESCRIBE_LOG_DIRS;
    long parsedBytes = consoleBytes / (listsPartitions ? PARTS_FOR_PARTITIONS : PARTS);
    limitBytes = Math.max(MIN_LIMIT_BYTES, parsedBytes / PARSED_FACTOR);
  }

  /** The reads whose length users choose. */
  static boolean limits(ApiKeys api) {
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
                call, response -> call.respond(limited(request, response, call.version())))
            : call);
  }

  ApiMessage limited(Q request, ApiMessage response, short version) {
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
   * Keeps the brokers and the names, because a response without them looks like an empty cluster.
   */
  private static ApiMessage withoutPartitions(MetadataResponseData metadata) {
    for (MetadataResponseData.MetadataResponseTopic topic : metadata.topics()) {
      if (!topic.partitions().isEmpty()) {
        topic.setPartitions(List.of()).setErrorCode(Errors.MESSAGE_TOO_LARGE.code());
      }
    }
    return metadata;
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
