package io.barnabas.api.forwarding;

import io.barnabas.net.server.EnclosedRequest;
import io.barnabas.reports.tags.TaggedField;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ResponseHeader;

/** Translates responses to and from the bytes in an Envelope. */
final class EnvelopeResponses {
  private EnvelopeResponses() {}

  /**
   * Serializes a response with its header into an Envelope response, and adds the version of the
   * metadata image.
   */
  static EnvelopeResponseData wrapInEnvelope(
      EnclosedRequest request, ApiMessage response, long imageVersion) {
    short version = request.version();
    ResponseHeader header =
        new ResponseHeader(request.correlationId(), request.api().responseHeaderVersion(version));
    ObjectSerializationCache cache = new ObjectSerializationCache();
    int size = header.data().size(cache, header.headerVersion()) + response.size(cache, version);
    ByteBuffer bytes = ByteBuffer.allocate(size);
    ByteBufferAccessor out = new ByteBufferAccessor(bytes);
    header.data().write(out, cache, header.headerVersion());
    response.write(out, cache, version);
    EnvelopeResponseData envelope = new EnvelopeResponseData().setResponseData(bytes.flip());
    TaggedField.IMAGE_VERSION.putLong(envelope, imageVersion);
    return envelope;
  }

  /**
   * Parses the client's response out of an Envelope response.
   *
   * @throws RuntimeException if it is malformed
   */
  static ApiMessage unwrapResponse(EnvelopeResponseData envelope, ApiKeys api, short version) {
    ByteBuffer bytes = envelope.responseData().duplicate();
    ResponseHeader.parse(bytes, api.responseHeaderVersion(version));
    ApiMessage response = api.messageType.newResponse();
    response.read(new ByteBufferAccessor(bytes), version);
    return response;
  }

  /**
   * Returns the version of the metadata image from which the enclosed response was built, or empty
   * if the sender did not include it.
   */
  static OptionalLong imageVersion(EnvelopeResponseData envelope) {
    return TaggedField.IMAGE_VERSION.findLong(envelope);
  }

  /**
   * Returns whether a response contains NOT_CONTROLLER, in which case the responding node has
   * changed nothing.
   */
  static boolean saysNotController(ApiMessage response, ApiKeys api, short version) {
    return errors(response, api, version).contains(Errors.NOT_CONTROLLER);
  }

  /**
   * Returns all error codes in a response, including NONE for items that succeeded. The response is
   * serialized and parsed again, because only Kafka's response classes know each API's error
   * fields, and their common factory takes bytes.
   */
  static Set<Errors> errors(ApiMessage response, ApiKeys api, short version) {
    return AbstractResponse.parseResponse(
            api, MessageUtil.toByteBufferAccessor(response, version), version)
        .errorCounts()
        .keySet();
  }

  /** Builds a response that has the given error for every item of the request. */
  static ApiMessage refusal(EnclosedRequest request, Errors error) {
    short version = request.version();
    return AbstractRequest.parseRequest(
            request.api(), version, MessageUtil.toByteBufferAccessor(request.message(), version))
        .request
        .getErrorResponse(0, error.exception())
        .data();
  }
}
