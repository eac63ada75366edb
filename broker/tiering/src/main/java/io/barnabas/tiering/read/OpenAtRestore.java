package io.barnabas.tiering.read;

import io.barnabas.log.segment.AbortedTransaction;
import io.barnabas.log.tiered.Upload;
import io.barnabas.tiering.format.RemoteSegment;
import io.barnabas.tiering.format.SegmentId;
import io.barnabas.tiering.format.SegmentIndex;
import io.barnabas.tiering.format.SegmentObjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Finds the transactions that were open at the end of a restore. The restored cluster aborts them,
 * but their segments' indexes were written by a cluster in which they may have been committed.
 * Calls block.
 */
record OpenAtRestore(SegmentObjects objects, SegmentLookup lookup) {
  /**
   * Returns a segment's index with abort entries added for its transactions that were still open at
   * the end of a restore. The index of a segment that was not restored is returned unchanged.
   */
  SegmentIndex withAbortsAdded(SegmentIndex index, RemoteSegment segment) throws IOException {
    if (!lookup.isRestored(segment)) {
      return index;
    }
    Map<Long, Long> open = transactionsOpenAfter(segment);
    index.aborted().forEach(each -> open.remove(each.producerId(), each.firstOffset()));
    RemoteSegment last = segment;
    while (!open.isEmpty()) {
      Optional<RemoteSegment> next = nextOfSameCluster(last);
      if (next.isEmpty()) {
        break;
      }
      last = next.get();
      open.entrySet().retainAll(transactionsOpenAfter(last).entrySet());
    }
    long end = last.endOffset();
    List<AbortedTransaction> aborted = new ArrayList<>(index.aborted());
    open.forEach(
        (producer, first) -> aborted.add(new AbortedTransaction(producer, first, end, first)));
    return new SegmentIndex(index.chunks(), aborted);
  }

  private Optional<RemoteSegment> nextOfSameCluster(RemoteSegment segment) throws IOException {
    SegmentId id = segment.id();
    return lookup
        .firstSegment(
            new TopicIdPartition(id.topicId(), id.partition(), null), segment.endOffset(), -1)
        .filter(next -> next.id().namespace().equals(id.namespace()));
  }

  /**
   * Returns the transactions that are open at the end of a segment, as first offsets by producer
   * ID.
   */
  private Map<Long, Long> transactionsOpenAfter(RemoteSegment segment) throws IOException {
    return Upload.openTransactionsOf(objects.manifest(segment.id()).producers())
        .orElseThrow(() -> new IOException(segment.id().manifestKey() + " has corrupt producers"));
  }
}
