package io.barnabas.chaos.clients;

import io.barnabas.chaos.check.Findings;
import io.barnabas.chaos.check.Value;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * What all clients have in common.
 *
 * @param clients how they reach the cluster
 * @param parts that they work on
 * @param acks when acknowledgements came
 * @param trouble errors that they were told of
 * @param findings what must not be
 * @param seed of what they do
 * @param lifeMs how long a client lives, about; then another one takes its place
 * @param producers how many there have been
 * @param stopped whether they shall end
 */
public record Workload(
    Clients clients,
    Parts parts,
    Acks acks,
    ClientErrors trouble,
    Findings findings,
    long seed,
    int lifeMs,
    AtomicInteger producers,
    AtomicBoolean stopped) {

  boolean isStopped() {
    return stopped.get();
  }

  /** The cluster has promised to keep a value. In a transaction, the commit is that promise. */
  void acknowledged(Part part, Value value, RecordMetadata where) {
    part.history().acknowledged(value, where.hasOffset() ? where.offset() : -1);
    acks.acknowledged(part.index());
  }
}
