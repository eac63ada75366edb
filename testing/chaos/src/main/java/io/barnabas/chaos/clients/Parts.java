package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.EndWatch;
import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.PartitionHistory;
import io.barnabas.chaos.check.QueueHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** All partitions that clients work on. Immutable, but for what happens to each. */
public final class Parts {
  private final List<Part> all = new ArrayList<>();
  private final Map<TopicPartition, Part> byId = new HashMap<>();
  private final List<String> topics;

  public Parts(List<String> topics, int partitionsEach, Findings findings) {
    this.topics = List.copyOf(topics);
    for (String topic : topics) {
      for (int number = 0; number < partitionsEach; number++) {
        TopicPartition id = new TopicPartition(topic, number);
        String name = id.toString();
        Part part =
            new Part(
                all.size(),
                id,
                new PartitionHistory(name, findings),
                new EndWatch(name, findings),
                new QueueHistory(name, findings));
        all.add(part);
        byId.put(id, part);
      }
    }
  }

  public List<String> topics() {
    return topics;
  }

  public List<Part> all() {
    return List.copyOf(all);
  }

  public List<TopicPartition> ids() {
    return all.stream().map(Part::id).toList();
  }

  public Part of(TopicPartition id) {
    return Objects.requireNonNull(byId.get(id));
  }

  Part of(ConsumerRecord<?, ?> record) {
    return of(new TopicPartition(record.topic(), record.partition()));
  }

  /** Enters what one consumer reads into the histories. Its first record may be any. */
  Consumer<ConsumerRecord<byte[], byte[]>> reader(String name) {
    var sessions = all.stream().map(part -> part.history().session(name)).toList();
    return record -> sessions.get(of(record).index()).read(record.offset(), Reader.value(record));
  }

  /** The same for the final reading of these partitions, which begins with offset 0. */
  Consumer<ConsumerRecord<byte[], byte[]>> finalReader(Collection<TopicPartition> ids) {
    Map<TopicPartition, PartitionHistory.Session> sessions = new HashMap<>();
    ids.forEach(id -> sessions.put(id, of(id).history().finalSession()));
    return record ->
        Objects.requireNonNull(sessions.get(of(record).id()))
            .readFinally(record.offset(), Reader.value(record));
  }

  public long sum(ToLongFunction<PartitionHistory> what) {
    return all.stream().mapToLong(part -> what.applyAsLong(part.history())).sum();
  }
}
