package io.barnabas.reports.tags;

import io.barnabas.reports.OperationRequest;
import io.barnabas.reports.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;

/**
 * The tagged fields of DescribeCluster that carry an operation's request and its response. Apache
 * Kafka and earlier releases ignore them, and respond as usual.
 */
public final class OperationFields {
  private OperationFields() {}

  public static DescribeClusterRequestData toDescribeClusterRequest(OperationRequest<?> request) {
    var carrier = new DescribeClusterRequestData();
    String name = OperationRequest.wireName(request.getClass());
    TaggedField.OPERATION_NAME.put(carrier, name.getBytes(StandardCharsets.UTF_8));
    TaggedField.OPERATION_REQUEST.put(carrier, Json.bytesOf(request));
    return carrier;
  }

  public static Optional<String> name(DescribeClusterRequestData carrier) {
    return TaggedField.OPERATION_NAME
        .find(carrier)
        .map(name -> new String(name, StandardCharsets.UTF_8));
  }

  /**
   * Reads an operation's response from the tagged field of a DescribeCluster response. Empty if the
   * node is too old for the operation, or has refused it.
   */
  public static <R> Optional<R> response(
      DescribeClusterResponseData carrier, OperationRequest<R> request) {
    return TaggedField.OPERATION_RESPONSE
        .find(carrier)
        .map(json -> Json.read(json, request.responseType()));
  }
}
