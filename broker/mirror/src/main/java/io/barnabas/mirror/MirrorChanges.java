package io.barnabas.mirror;

import io.barnabas.api.audit.Auditor;
import io.barnabas.api.audit.Change;
import io.barnabas.api.audit.Change.Deed;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Mirror;
import io.barnabas.mirror.commands.MirrorRequest;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Lists requests to mirrors for the audit, without their client settings. */
final class MirrorChanges implements Auditor {
  @Override
  public Stream<Change> changes(ApiMessage request, ApiMessage response, ClusterImage before) {
    Errors error = Errors.forCode(((AlterPartitionReassignmentsResponseData) response).errorCode());
    try {
      var carrier = (AlterPartitionReassignmentsRequestData) request;
      return changes(MirrorRequest.in(carrier).orElseThrow(), error);
    } catch (InvalidRequestException e) {
      return Stream.of(new Change(Deed.CONFIGURE, "mirrors", ": an unreadable request", error));
    }
  }

  private static Stream<Change> changes(MirrorRequest asked, Errors error) {
    Deed deed =
        switch (asked) {
          case MirrorRequest.Create _ -> Deed.CREATE;
          case MirrorRequest.Delete _ -> Deed.DELETE;
          default -> Deed.CONFIGURE;
        };
    String what = "mirror " + Change.shortened(asked.name());
    return details(asked).map(detail -> new Change(deed, what, detail, error));
  }

  private static Stream<String> details(MirrorRequest asked) {
    return switch (asked) {
      case MirrorRequest.Create(Mirror mirror) ->
          Stream.of(
              " of the topics %s at %s, %s its ACLs and quotas"
                  .formatted(
                      Change.shortened(mirror.topics()),
                      Change.shortened(mirror.source().bootstrapServers()),
                      mirror.copiesAccess() ? "with" : "without"));
      case MirrorRequest.Update update ->
          Stream.of(
                  update.bootstrapServers().map(servers -> ": source " + Change.shortened(servers)),
                  update.settings().map(_ -> ": client settings"),
                  update.topics().map(topics -> ": topics " + Change.shortened(topics)),
                  update.bytesPerSecond().map(rate -> ": " + rate + " bytes per second"))
              .flatMap(Optional::stream);
      case MirrorRequest.Pause _ -> Stream.of(": pause");
      case MirrorRequest.Resume _ -> Stream.of(": resume");
      case MirrorRequest.Delete _ -> Stream.of("");
      case MirrorRequest.Promote promote ->
          promote.topics().stream()
              .map(topic -> ": promote " + Change.shortened(topic) + options(promote));
      case MirrorRequest.CancelPromotion _ -> Stream.of(": cancel the promotion");
    };
  }

  private static String options(MirrorRequest.Promote promote) {
    return (promote.isForced() ? " by force" : "")
        + (promote.ignoresMissedTombstones() ? ", ignoring missed tombstones" : "")
        + switch (promote.offsetChoice()) {
          case DEFAULT -> "";
          case RESTORE -> ", restoring the source's offsets";
          case KEEP -> ", keeping the offsets";
        };
  }
}
