package io.barnabas.diagnostics;

import io.barnabas.api.AccessChecks;
import io.barnabas.api.OperationAcl;
import io.barnabas.log.directory.DamagedFolders.Damaged;
import io.barnabas.metadata.ClusterImage;
import io.barnabas.net.Access;
import io.barnabas.replica.manager.UnacceptedLoss;
import io.barnabas.reports.replicas.Losses;
import io.barnabas.reports.replicas.SetAsideQuery;
import io.barnabas.reports.replicas.SetAsideReport;
import io.barnabas.world.Printable;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Serves a query about the folders that are set aside.
 *
 * @param folders of all data directories
 */
record SetAsideReports(ClusterImage image, List<Damaged> folders) {
  private static final int MAX_REASON_LENGTH = 500;

  SetAsideReport report(SetAsideQuery query, Access access) {
    query
        .topic()
        .ifPresentOrElse(
            topic -> ReportAcls.requireTopic(access, AclOperation.DESCRIBE, topic),
            () -> OperationAcl.DESCRIBE_CLUSTER.check(access));
    List<Damaged> selected =
        folders.stream()
            .filter(each -> isSelected(each, query, access))
            .sorted(Comparator.comparingLong(Damaged::timeMs).reversed())
            .toList();
    boolean showsFiles = AccessChecks.showsCluster(access);
    return new SetAsideReport(
        selected.size(),
        selected.stream().mapToLong(Damaged::bytes).sum(),
        selected.stream()
            .limit(SetAsideReport.MAX_FOLDERS)
            .map(each -> folder(each, showsFiles))
            .toList(),
        Optional.of(losses(UnacceptedLoss.findIn(selected, image), showsFiles)));
  }

  /**
   * Returns the number of unaccepted losses and the details of the newest ones.
   *
   * @param showsFiles whether the caller may see paths and reasons
   */
  static Losses losses(List<UnacceptedLoss> all, boolean showsFiles) {
    return new Losses(
        all.size(),
        all.stream()
            .sorted(
                Comparator.comparingLong((UnacceptedLoss it) -> it.folder().timeMs()).reversed())
            .limit(Losses.MAX_LISTED)
            .map(each -> loss(each, showsFiles))
            .toList());
  }

  private static Losses.Loss loss(UnacceptedLoss loss, boolean showsFiles) {
    SetAsideReport.Folder folder = folder(loss.folder(), showsFiles);
    return new Losses.Loss(
        loss.partition().topic(),
        loss.partition().partition(),
        folder.timeMs(),
        loss.folder().hasRecords(),
        folder.path(),
        folder.reason());
  }

  private boolean isSelected(Damaged folder, SetAsideQuery query, Access access) {
    if (folder.partition().isEmpty()) {
      return query.topic().isEmpty();
    }
    TopicPartition partition = folder.partition().get();
    List<String> topics = possibleTopics(folder, partition.topic());
    return query.topic().stream().allMatch(topics::contains)
        && query.partition().stream().allMatch(number -> number == partition.partition())
        && topics.stream().allMatch(topic -> AccessChecks.showsTopic(access, topic));
  }

  /**
   * Returns the topics to which a set-aside folder may belong. A very long topic name is truncated
   * in the folder's name, so every topic with that prefix is a candidate.
   */
  private List<String> possibleTopics(Damaged folder, String name) {
    List<String> longer =
        folder.isTopicNameTruncated()
            ? image.topicIds().keySet().stream().filter(topic -> topic.startsWith(name)).toList()
            : List.of();
    return longer.isEmpty() ? List.of(name) : longer;
  }

  private static SetAsideReport.Folder folder(Damaged folder, boolean showsFiles) {
    Optional<Damaged> shown = showsFiles ? Optional.of(folder) : Optional.empty();
    return new SetAsideReport.Folder(
        folder.partition().map(TopicPartition::toString),
        folder.timeMs(),
        folder.bytes(),
        shown.map(it -> it.folder().toAbsolutePath().toString()),
        shown.map(it -> Printable.line(it.reason(), MAX_REASON_LENGTH)));
  }
}
