package io.barnabas.mirror;

import io.barnabas.api.AccessChecks;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.metadata.Mirror;
import io.barnabas.metadata.MirrorStatus;
import io.barnabas.metadata.MirrorTopic;
import io.barnabas.metadata.MirrorTopic.MirrorGap;
import io.barnabas.metadata.TopicImage;
import io.barnabas.net.Access;
import io.barnabas.reports.Query;
import io.barnabas.reports.json.Json;
import io.barnabas.reports.mirror.MirrorPartition;
import io.barnabas.reports.mirror.MirrorPartitionsQuery;
import io.barnabas.reports.mirror.MirrorsQuery;
import io.barnabas.reports.mirror.MirrorsReport;
import io.barnabas.reports.mirror.MirrorsReport.Led;
import io.barnabas.reports.mirror.MirrorsReport.MirrorState;
import io.barnabas.reports.mirror.MirrorsReport.TopicState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Reports on mirrors from the image and this node's replicas. No report has client settings. */
record MirrorReports(Supplier<ClusterImage> images, LedPartitions led) {
  private static final int PAGE_BYTES = Query.MAX_REPORT_BYTES / 2;

  /** The maximum size of the notes of all mirrors together in one report. */
  private static final int NOTES_BYTES = Query.MAX_REPORT_BYTES / 4;

  MirrorsReport all() {
    ClusterImage image = images.get();
    return new MirrorsReport(
        image.version(),
        states(image, MirrorsQuery.ALL, Access.UNLIMITED),
        topics(image, Optional.empty(), Optional.empty(), Access.UNLIMITED)
            .map(topic -> state(image, topic))
            .toList(),
        false);
  }

  MirrorsReport mirrors(MirrorsQuery query, Access access) {
    ClusterImage image = images.get();
    List<TopicImage> topics =
        topics(image, query.mirror(), query.topic(), access)
            .filter(topic -> topic.name().compareTo(query.afterTopic()) > 0)
            .toList();
    List<TopicState> page =
        Json.prefixThatFits(
            () -> topics.stream().map(topic -> state(image, topic)).iterator(), PAGE_BYTES);
    return new MirrorsReport(
        image.version(), states(image, query, access), page, page.size() < topics.size());
  }

  MirrorPartitionsQuery.Page partitions(MirrorPartitionsQuery query, Access access) {
    List<MirrorPartition> all = new ArrayList<>();
    topics(images.get(), query.mirror(), query.topic(), access)
        .forEach(topic -> all.addAll(led.describeLedPartitions(topic, /* withSealedEnd= */ true)));
    if (query.isWorstFirst()) {
      all.sort(
          Comparator.comparing(MirrorReports::isFailing)
              .thenComparing(MirrorPartition::hasOpenTransaction)
              .thenComparing(each -> each.lagRecords().orElse(Long.MAX_VALUE))
              .reversed());
    }
    List<MirrorPartition> page = all.stream().skip(query.from()).limit(query.limit()).toList();
    return new MirrorPartitionsQuery.Page(Json.prefixThatFits(page, PAGE_BYTES), all.size());
  }

  private static Stream<TopicImage> topics(
      ClusterImage image, Optional<String> mirror, Optional<String> topic, Access access) {
    return image.mirrors().topics().entrySet().stream()
        .filter(each -> selects(mirror, each.getValue().mirror()))
        .flatMap(each -> image.topicById(each.getKey()).stream())
        .filter(each -> selects(topic, each.name()) && AccessChecks.showsTopic(access, each.name()))
        .sorted(Comparator.comparing(TopicImage::name));
  }

  private static boolean selects(Optional<String> wanted, String name) {
    return wanted.map(name::equals).orElse(true);
  }

  private static List<MirrorState> states(ClusterImage image, MirrorsQuery query, Access access) {
    List<Mirror> mirrors =
        image.mirrors().byName().values().stream()
            .filter(each -> selects(query.mirror(), each.name()))
            .filter(each ->
                query.topic().isEmpty()
                    || topics(image, Optional.of(each.name()), query.topic(), access)
                        .findAny()
                        .isPresent())
            .toList();
    List<MirrorState> states = new ArrayList<>();
    for (Mirror each : mirrors) {
      MirrorStatus status = image.mirrors().status(each.name());
      List<MirrorsReport.Note> notes =
          Stream.concat(status.notes().stream(), gapNotes(image, each.name()))
              .filter(note -> shows(access, note))
              .map(MirrorReports::reported)
              .toList();
      states.add(
          new MirrorState(
              each.name(),
              each.source().bootstrapServers(),
              status.sourceClusterId(),
              each.topics(),
              each.bytesPerSecond(),
              each.copiesAccess(),
              each.isPaused(),
              Json.prefixThatFits(notes, NOTES_BYTES / mirrors.size())));
    }
    return states;
  }

  /**
   * Returns a note for each topic of which the source deleted records before they were copied. The
   * note stays until the topic or the mirror is deleted.
   */
  private static Stream<MirrorStatus.Note> gapNotes(ClusterImage image, String mirror) {
    return image.mirrors().topicsOf(mirror).entrySet().stream()
        .filter(each -> !each.getValue().gaps().isEmpty())
        .filter(each -> image.topics().containsKey(each.getKey()))
        .map(each -> gapNote(each.getValue()));
  }

  private static MirrorStatus.Note gapNote(MirrorTopic topic) {
    long offsets = topic.gaps().values().stream().mapToLong(MirrorGap::totalOffsets).sum();
    var first = topic.gaps().entrySet().iterator().next();
    return new MirrorStatus.Note(
        MirrorStatus.Kind.TOPIC,
        topic.name(),
        ("%s: the source deleted at least %s before they were copied, such as those of partition"
                + " %s from %s up to %s.")
            .formatted(
                MirrorStatus.HAS_GAPS,
                offsets == 1 ? "1 offset" : offsets + " offsets",
                first.getKey(),
                first.getValue().startOffset(),
                first.getValue().endOffset()));
  }

  private static MirrorsReport.Note reported(MirrorStatus.Note note) {
    return new MirrorsReport.Note(
        MirrorsReport.Kind.valueOf(note.kind().name()), note.subject(), note.sentence());
  }

  private static boolean shows(Access access, MirrorStatus.Note note) {
    return note.subject().isEmpty()
        || switch (note.kind()) {
          case PROMOTION, LATE_WRITE, TOPIC -> AccessChecks.showsTopic(access, note.subject());
          case GROUP ->
              access.allowsInListing(AclOperation.DESCRIBE, ResourceType.GROUP, note.subject());
          case QUOTA ->
              access.allowsInListing(
                  AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
          case SOURCE, SETTING, ACL, USER -> true;
        };
  }

  private TopicState state(ClusterImage image, TopicImage here) {
    MirrorTopic topic = Objects.requireNonNull(image.mirrors().topics().get(here.id()));
    List<MirrorsReport.Stopped> stopped =
        topic.stopped().entrySet().stream()
            .limit(TopicState.MAX_STOPPED)
            .map(each ->
                new MirrorsReport.Stopped(
                    each.getKey(), each.getValue().reason().name(), each.getValue().inWords()))
            .toList();
    return new TopicState(
        topic.mirror(),
        here.name(),
        here.partitions().size(),
        MirrorsReport.Phase.valueOf(topic.phase().name()),
        MirrorsReport.Promotion.valueOf(topic.promotion().name()),
        topic.stopped().size(),
        stopped,
        topic.isReadOnly() ? List.of() : topic.endOffsets(),
        sums(led.describeLedPartitions(here, /* withSealedEnd= */ false)));
  }

  private static Led sums(List<MirrorPartition> partitions) {
    List<Long> lags = partitions.stream().flatMap(each -> each.lagRecords().stream()).toList();
    List<MirrorPartition.Copy> copies =
        partitions.stream().flatMap(each -> each.copy().stream()).toList();
    return new Led(
        lags.size(),
        (int) partitions.stream().filter(MirrorReports::isFailing).count(),
        (int) partitions.stream().filter(MirrorPartition::hasOpenTransaction).count(),
        lags.stream().mapToLong(Long::longValue).sum(),
        copies.stream().mapToLong(MirrorPartition.Copy::lagMs).max().orElse(0),
        copies.stream().mapToLong(MirrorPartition.Copy::copiedBytes).sum());
  }

  private static boolean isFailing(MirrorPartition partition) {
    return partition.copy().flatMap(MirrorPartition.Copy::error).isPresent();
  }
}
