package io.barnabas.clusters.simulation.mirror;

import io.barnabas.clusters.simulation.Client;
import io.barnabas.clusters.simulation.Operator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;

/** The source cluster of a {@link MirrorRun}, with its producers. */
final class SourceSide extends MirrorSide {
  private final Operator operator = new Operator(this, new Client(this, "source-operator"));
  private final MirrorProducer idempotent = new MirrorProducer(this, "old", false);
  private final MirrorProducer transactional = new MirrorProducer(this, "old-txn", true);
  private boolean isEnding;

  SourceSide(MirrorSide target, int nodeCount) {
    super(target, nodeCount);
  }

  Operator operator() {
    return operator;
  }

  /** Starts the cluster, and produces until {@link #endProducers}. */
  @Override
  protected void runAll() {
    nodes().ids().forEach(nodes()::start);
    awaitStart();
    await("the source has topics", this::createTopics);
    while (!isEnding) {
      switch (below(6)) {
        case 0 -> transactional.endTransaction(below(3) > 0);
        case 1, 2 -> transactional.write(anyPartition());
        default -> idempotent.write(anyPartition());
      }
      sleep(below(60));
    }
  }

  private boolean createTopics() {
    int minInSync = Math.min(2, nodes().ids().size());
    operator.create(EVENTS, 2, minInSync);
    operator.create(COMPACTED, 1, minInSync);
    return topics().stream().allMatch(topic -> leader(topic, 0).isPresent());
  }

  void endProducers() {
    isEnding = true;
  }

  void endLastTransaction() {
    transactional.endTransaction(below(2) == 0);
    await("the source's last transaction ends", transactional::initialize);
  }

  List<MirrorProducer.Write> acknowledged() {
    return Stream.concat(idempotent.acknowledged().stream(), transactional.acknowledged().stream())
        .toList();
  }

  void deleteRecords(MirroredPartition partition, long offset) {
    partition.mayBeDeletedUpTo(offset);
    int index = partition.name().partition();
    var topic =
        new DeleteRecordsTopic()
            .setName(EVENTS)
            .setPartitions(
                List.of(new DeleteRecordsPartition().setPartitionIndex(index).setOffset(offset)));
    var request =
        new DeleteRecordsRequestData().setTimeoutMs(Client.TIMEOUT_MS).setTopics(List.of(topic));
    var _ = askLeader(operator.client(), EVENTS, index, request, DeleteRecordsResponseData.class);
  }

  @Override
  protected String seenUntilThen() {
    return "source: " + nodes();
  }
}
