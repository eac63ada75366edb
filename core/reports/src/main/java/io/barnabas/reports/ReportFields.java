package io.barnabas.reports;

import io.barnabas.reports.tags.TaggedField;
import io.barnabas.reports.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The tagged fields of DescribeCluster that carry a query and its report. Apache Kafka and earlier
 * releases ignore them, and respond without a report.
 */
public final class ReportFields {
  private ReportFields() {}

  public static void addQuery(DescribeClusterRequestData request, Query<?> query) {
    TaggedField.OPERATION_NAME.put(request, nameOf(query.getClass()).getBytes(StandardCharsets.UTF_8));
    TaggedField.OPERATION_REQUEST.put(request, Json.bytesOf(query));
  }

  public static String nameOf(Class<?> queryType) {
    return queryType.getSimpleName();
  }

  public static Optional<String> queryName(DescribeClusterRequestData request) {
    return TaggedField.OPERATION_NAME.find(request).map(name -> new String(name, StandardCharsets.UTF_8));
  }

  public static Optional<byte[]> queryJson(DescribeClusterRequestData request) {
    return TaggedField.OPERATION_REQUEST.find(request);
  }

  public static void addReport(DescribeClusterResponseData response, byte[] json) {
    TaggedField.OPERATION_RESPONSE.put(response, json);
  }

  /** Empty if the node is too old for the query, or has refused it. */
  public static <R> Optional<R> report(DescribeClusterResponseData response, Query<R> query) {
    return TaggedField.OPERATION_RESPONSE.find(response).map(json -> Json.read(json, query.reportType()));
  }
}
