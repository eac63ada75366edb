package io.barnabas.reports;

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
  /** In a request, the query's name. In a response, the report's JSON. */
  private static final int FIRST_TAG = 10_000;

  private static final int QUERY_TAG = 10_001;

  /** A node that is only a controller serves no queries, but it describes the quorum. */
  private static final int QUORUM_TAG = 10_030;

  private ReportFields() {}

  /** Adds a report that was not asked for. Must follow the fields with lower tags. */
  public static void addUnasked(DescribeQuorumResponseData response, Record report) {
    add(response, QUORUM_TAG, Json.bytesOf(report));
  }

  public static <R> Optional<R> unasked(DescribeQuorumResponseData response, Class<R> type) {
    return find(response, QUORUM_TAG).map(json -> Json.read(json, type));
  }

  public static void addQuery(DescribeClusterRequestData request, Query<?> query) {
    add(request, FIRST_TAG, nameOf(query.getClass()).getBytes(StandardCharsets.UTF_8));
    add(request, QUERY_TAG, Json.bytesOf(query));
  }

  public static String nameOf(Class<?> queryType) {
    return queryType.getSimpleName();
  }

  public static Optional<String> queryName(DescribeClusterRequestData request) {
    return find(request, FIRST_TAG).map(name -> new String(name, StandardCharsets.UTF_8));
  }

  public static Optional<byte[]> queryJson(DescribeClusterRequestData request) {
    return find(request, QUERY_TAG);
  }

  public static void addReport(DescribeClusterResponseData response, byte[] json) {
    add(response, FIRST_TAG, json);
  }

  /** Empty if the node is too old for the query, or has refused it. */
  public static <R> Optional<R> report(DescribeClusterResponseData response, Query<R> query) {
    return find(response, FIRST_TAG).map(json -> Json.read(json, query.reportType()));
  }

  private static void add(ApiMessage message, int tag, byte[] data) {
    message.unknownTaggedFields().add(new RawTaggedField(tag, data));
  }

  private static Optional<byte[]> find(ApiMessage message, int tag) {
    return message.unknownTaggedFields().stream()
        .filter(field -> field.tag() == tag)
        .map(RawTaggedField::data)
        .findFirst();
  }
}
