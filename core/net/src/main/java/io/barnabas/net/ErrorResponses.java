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

/** Responds with one error for everything that the request asks for, built by Kafka's library. */
public final class ErrorResponses {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorResponses.class);

  private ErrorResponses() {}

  /**
   * The error response to a request that was parsed before.
   *
   * @param request with its header, from the buffer's position to its limit
   * @return empty if the client expects no response, or if the library takes the request's values
   *     for invalid. Kafka has no response then either.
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
      // The library fails on null, which means the same.
      all.setUsers(List.of());
    }
    AbstractResponse response = parsed.getErrorResponse(0, error.exception());
    return Optional.ofNullable(response).map(AbstractResponse::data);
  }
}
