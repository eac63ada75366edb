package io.barnabas.net;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses Kafka's library to build a response that has the same error for everything that a request
 * names.
 */
public final class ErrorResponses {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorResponses.class);

  private ErrorResponses() {}

  /**
   * Builds the error response to a request that was already parsed successfully once.
   *
   * @param request the request with its header, from the buffer's position to its limit
   * @return empty if the client expects no response, or if Kafka's library rejects the request's
   *     values. Kafka sends no response in these cases either.
   */
  public static Optional<ApiMessage> of(ByteBuffer request, Errors error) {
    ByteBuffer body = request.duplicate();
    RequestHeader header = RequestHeader.parse(body);
    AbstractRequest parsed;
    try {
      parsed =
          AbstractRequest.parseRequest(
                  header.apiKey(), header.apiVersion(), new ByteBufferAccessor(body))
              .request;
    } catch (IllegalArgumentException | KafkaException e) {
      LOG.debug("A refused request has values that Kafka's library does not take", e);
      return Optional.empty();
    }
    if (parsed.data() instanceof DescribeUserScramCredentialsRequestData all
        && all.users() == null) {
      // Kafka's library fails on a null list of users. An empty list has the same meaning: all
      // users.
      all.setUsers(List.of());
    }
    AbstractResponse response = parsed.getErrorResponse(0, error.exception());
    return Optional.ofNullable(response).map(AbstractResponse::data);
  }
}
