package io.barnabas.admin.queues;

import io.barnabas.admin.AdminException;
import io.barnabas.admin.config.ResourceSettings;
import io.barnabas.admin.explain.ShellCommand;
import io.barnabas.admin.queues.SourceTransactions.Verdict;
import io.barnabas.admin.records.RecordLookup;
import io.barnabas.admin.topics.LedPartitions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.Header;

/** Restores the records that dead letters stand for. Not thread-safe. */
final class SourceRecords {
  sealed interface Outcome {}

  /**
   * A record that is ready to be sent back to its source partition. It has no timestamp, because
   * with its old one a time to live would expire it again.
   *
   * @param isChecked whether it is known not to belong to an aborted transaction
   */
  record Restored(ProducerRecord<byte[], byte[]> record, boolean isChecked) implements Outcome {}

  record Lost(String reason) implements Outcome {}

  /**
   * The transaction state used instead of the header of a dead letter that may be forged, so that
   * the state is checked in the source partition.
   */
  private static final Optional<String> UNKNOWN_TRANSACTION = Optional.of("unknown");

  private final Admin admin;
  private final RecordLookup reader;
  private final SourceTransactions transactions;
  private final Redriver.Scope scope;
  private final String group;
  private final DeadLetterWriters writers;
  private final ShareOffsets offsets;
  private final Set<String> groupsTopics;
  private final Map<String, TopicDescription> topics = new HashMap<>();
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  SourceRecords(
      Admin admin,
      Redriver.Lookups lookups,
      String group,
      String deadLetterTopic,
      Redriver.Scope scope) {
    this.admin = admin;
    this.group = group;
    reader = lookups.sources();
    transactions = new SourceTransactions(reader, lookups.committed());
    writers = new DeadLetterWriters(admin, deadLetterTopic);
    offsets = ShareOffsets.read(admin, group);
    this.scope = scope;
    groupsTopics =
        offsets.partitions().stream().map(TopicPartition::topic).collect(Collectors.toSet());
  }

  Outcome restore(DeadLetter letter) {
    return letter
        .source()
        .map(source -> restore(letter, source))
        .orElseGet(() -> new Lost("Its headers name no source record."));
  }

  private Outcome restore(DeadLetter letter, DeadLetter.Source source) {
    TopicPartition id = source.id();
    // Otherwise a forged header would write to any topic with this user's ACLs.
    if (!groupsTopics.contains(id.topic())) {
      return new Lost(
          "The group has no offsets for %s: it does not read that topic, or the topic was deleted."
              .formatted(id.topic()));
    }
    Optional<TopicDescription> topic = describe(id.topic());
    if (topic.isEmpty() || id.partition() >= topic.get().partitions().size()) {
      return new Lost("Its partition %s no longer exists.".formatted(id));
    }
    boolean isSameTopic =
        source.topicId().stream().allMatch(topic.get().topicId().toString()::equals);
    boolean isTrusted =
        scope.trustedTopics().contains(id.topic()) || writers.allMayWriteTo(id.topic());
    // A subscription needs only Describe. A start offset shows that a member was allowed to read.
    if (!isTrusted && !offsets.starts().containsKey(id)) {
      throw possiblyForgedException(id, "the group has no start offset for " + id);
    }
    if (letter.isCopy()) {
      return isTrusted
          ? restoreUnlessAborted(
              letter.transaction(),
              source,
              isSameTopic,
              toProducerRecord(id, letter.record(), letter.ownHeaders()))
          : restoreFromVerifiedSource(letter, source);
    }
    String notCopied = "Its key and value were not copied, and ";
    if (!isSameTopic) {
      return new Lost(notCopied + id.topic() + " was deleted and created again.");
    }
    Optional<String> transaction = isTrusted ? letter.transaction() : UNKNOWN_TRANSACTION;
    return read(source)
        .map(record ->
            restoreUnlessAborted(
                transaction, source, true, toProducerRecord(id, record, record.headers())))
        .orElseGet(() ->
            new Lost(notCopied + "%s no longer has offset %s.".formatted(id, source.offset())));
  }

  private Optional<ConsumerRecord<byte[], byte[]>> read(DeadLetter.Source source) {
    long end = Math.min(source.offset() + 1, ends.computeIfAbsent(source.id(), reader::endOffset));
    return reader.firstRecordInRange(source.id(), source.offset(), end);
  }

  /**
   * Restores the record for a dead letter that may be forged, using only the source partition's
   * data. Throws unless the source record has the same key and value.
   */
  private Outcome restoreFromVerifiedSource(DeadLetter letter, DeadLetter.Source source) {
    TopicPartition id = source.id();
    ConsumerRecord<byte[], byte[]> record;
    try {
      record =
          read(source)
              .orElseThrow(() ->
                  possiblyForgedException(
                      id, "%s does not have offset %s".formatted(id, source.offset())));
    } catch (TopicAuthorizationException _) {
      throw possiblyForgedException(id, "comparing it with its source needs Read on " + id.topic());
    }
    if (!Arrays.equals(record.key(), letter.record().key())
        || !Arrays.equals(record.value(), letter.record().value())) {
      throw possiblyForgedException(
          id, "it differs from offset %s of %s".formatted(source.offset(), id));
    }
    return restoreUnlessAborted(
        UNKNOWN_TRANSACTION, source, true, toProducerRecord(id, record, record.headers()));
  }

  private AdminException possiblyForgedException(TopicPartition id, String why) {
    return new AdminException(
        ("The dead letter could be forged: %s, and the ACLs that you can see do not rule out a"
                + " writer that may not write to %s. If you trust all writers of the dead letter"
                + " topic, preview with: %s.")
            .formatted(
                why,
                id.topic(),
                ShellCommand.of("groups redrive", group).option("--trust", id.topic())));
  }

  /**
   * Returns the record as restored, unless its original transaction was or may have been aborted. A
   * redrive sends outside any transaction, so an aborted record would become committed.
   */
  private Outcome restoreUnlessAborted(
      Optional<String> transaction,
      DeadLetter.Source source,
      boolean isSameTopic,
      ProducerRecord<byte[], byte[]> record) {
    Verdict verdict =
        switch (transaction.orElse("unknown")) {
          case "none", "committed" -> Verdict.COMMITTED;
          case "aborted" -> Verdict.ABORTED;
          default -> isSameTopic ? transactions.of(source.id(), source.offset()) : Verdict.UNKNOWN;
        };
    return switch (verdict) {
      case COMMITTED -> new Restored(record, true);
      case ABORTED -> new Lost("Its transaction was aborted.");
      case UNKNOWN ->
          // Without the header, nothing says that the record was in a transaction at all.
          transaction.isEmpty()
              ? new Restored(record, false)
              : new Lost(
                  "Its transaction may have been aborted: offset %s of %s is gone, or needs Read."
                      .formatted(source.offset(), source.id()));
    };
  }

  private static ProducerRecord<byte[], byte[]> toProducerRecord(
      TopicPartition id, ConsumerRecord<byte[], byte[]> content, Iterable<Header> headers) {
    return new ProducerRecord<>(
        id.topic(), id.partition(), content.key(), content.value(), headers);
  }

  private void refuseCompacted(String topic) {
    if (!scope.allowsCompacted()
        && ResourceSettings.ofTopic(topic)
            .describe(admin, List.of("cleanup.policy"), false)
            .getFirst()
            .value()
            .contains("compact")) {
      throw new AdminException(
          ("%s is compacted, so the record would replace a newer value of its key. To send"
                  + " it anyway, %s.")
              .formatted(topic, scope.howToAllowCompacted()));
    }
  }

  private Optional<TopicDescription> describe(String name) {
    if (!topics.containsKey(name)) {
      LedPartitions.awaitExistingTopics(
              admin.describeTopics(List.of(name)).topicNameValues().values())
          .forEach(topic -> {
            refuseCompacted(name);
            topics.put(name, topic);
          });
    }
    return Optional.ofNullable(topics.get(name));
  }
}
