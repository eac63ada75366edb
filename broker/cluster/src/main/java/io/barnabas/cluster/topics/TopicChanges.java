package io.barnabas.cluster.topics;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Call;
import java.util.stream.Stream;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Lists created, extended and deleted topics for the audit. */
final class TopicChanges implements Auditor {
  @Override
  public boolean covers(ApiMessage request, Call call) {
    return switch (request) {
      case CreateTopicsRequestData it -> !it.validateOnly();
      case CreatePartitionsRequestData it -> !it.validateOnly();
      default -> true;
    };
  }

  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    return switch (response) {
      case CreateTopicsResponseData it ->
          it.topics().stream()
              .map(each -> new Change(Deed.CREATE, "topic " + each.name(), each.errorCode()));
      case DeleteTopicsResponseData it ->
          it.responses().stream()
              .map(each ->
                  new Change(
                      Deed.DELETE,
                      "topic " + (each.name() == null ? each.topicId() : each.name()),
                      each.errorCode()));
      case CreatePartitionsResponseData it ->
          addedPartitionChanges((CreatePartitionsRequestData) request, it);
      default -> Stream.empty();
    };
  }

  private static Stream<Change> addedPartitionChanges(
      CreatePartitionsRequestData request, CreatePartitionsResponseData response) {
    return response.results().stream()
        .map(each -> {
          var asked = request.topics().find(each.name());
          return new Change(
              Deed.EXTEND,
              "topic " + each.name(),
              asked == null ? "" : " to %s partitions".formatted(asked.count()),
              Errors.forCode(each.errorCode()));
        });
  }
}
