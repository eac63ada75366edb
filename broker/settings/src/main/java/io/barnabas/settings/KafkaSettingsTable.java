package io.barnabas.settings;

import io.barnabas.settings.KafkaOnly.Section;
import java.util.List;

/**
 * The settings of Apache Kafka's brokers that change nothing here: name, type, default value and
 * bounds. {@code -} stands for no value, {@code *} for no bounds, {@code live} marks those that can
 * be changed while a broker runs, {@code hidden} those that Kafka shows only where they are set.
 */
final class KafkaSettingsTable {
  /** Kafka's use of threads, memory and time, and the details of features that Barnabas lacks. */
  private static final String TUNING =
      """
      add.partitions.to.txn.retry.backoff.max.ms INT 100 0..
      add.partitions.to.txn.retry.backoff.ms INT 20 1..
      alter.log.dirs.replication.quota.window.num INT 11 1..
      alter.log.dirs.replication.quota.window.size.seconds INT 1 1..
      background.threads INT 10 1.. live
      connection.failed.authentication.delay.ms INT 100 0..
      controller.performance.always.log.threshold.ms LONG 2000 0.. hidden
      controller.performance.sample.period.ms LONG 60000 100.. hidden
      controller.quorum.append.linger.ms INT 25 0..
      controller.quorum.election.backoff.max.ms INT 1000 0..
      controller.quorum.fetch.max.bytes INT 1048576 1..
      controller.quorum.fetch.snapshot.max.bytes INT 1048576 1..
      controller.quorum.fetch.timeout.ms INT 2000 0..
      controller.quorum.request.timeout.ms INT 2000 0..
      controller.quorum.retry.backoff.ms INT 20 0..
      controller.quota.window.num INT 11 1..
      controller.quota.window.size.seconds INT 1 1..
      controller.socket.timeout.ms INT 30000 *
      delete.records.purgatory.purge.interval.requests INT 1 *
      early.start.listeners LIST - *
      fetch.purgatory.purge.interval.requests INT 1000 *
      follower.fetch.last.tiered.offset.enable BOOLEAN false * live
      group.consumer.assignor.offload.enable BOOLEAN true * live hidden
      group.consumer.max.assignment.interval.ms INT 15000 0..
      group.consumer.min.assignment.interval.ms INT 0 0..
      group.coordinator.append.linger.ms INT -1 -1..
      group.coordinator.background.threads INT 2 1..
      group.coordinator.cached.buffer.max.bytes INT 1048588 524288.. live
      group.coordinator.rebalance.protocols LIST classic,consumer,streams *
      group.coordinator.threads INT 4 1..
      group.share.assignment.interval.ms INT 1000 0.. live
      group.share.assignor.offload.enable BOOLEAN true * live hidden
      group.share.assignors LIST simple *
      group.share.dlq.manager.class.name STRING \
          org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager * hidden
      group.share.initialize.retry.interval.ms INT 30000 1.. hidden
      group.share.max.assignment.interval.ms INT 15000 0..
      group.share.min.assignment.interval.ms INT 0 0..
      group.share.persister.class.name STRING \
          org.apache.kafka.server.share.persister.DefaultStatePersister * hidden
      group.streams.acceptable.recovery.lag LONG 10000 0.. hidden
      group.streams.assignor.offload.enable BOOLEAN true * live hidden
      group.streams.assignors LIST sticky *
      group.streams.max.assignment.interval.ms INT 15000 0..
      group.streams.max.warmup.replicas INT 20 0.. hidden
      group.streams.min.assignment.interval.ms INT 0 0..
      group.streams.min.task.offset.interval.ms INT 15000 1.. hidden
      group.streams.num.warmup.replicas INT 2 0.. hidden
      group.streams.rack.aware.assignment.tags LIST "" *
      group.streams.task.offset.interval.ms INT 60000 1.. hidden
      group.streams.topology.description.plugin.class CLASS - *
      initial.broker.registration.timeout.ms INT 60000 *
      internal.metadata.delete.delay.millis LONG 60000 * hidden
      internal.metadata.log.segment.bytes INT - * hidden
      internal.metadata.max.batch.size.in.bytes INT 8388608 * hidden
      kafka.metrics.polling.interval.secs INT 10 1..
      log.cleaner.io.buffer.size INT 524288 0.. live
      log.cleaner.threads INT 1 0.. live
      log.dir.failure.timeout.ms LONG 30000 1..
      log.flush.scheduler.interval.ms LONG 9223372036854775807 *
      log.flush.start.offset.checkpoint.interval.ms INT 60000 0..
      log.initial.task.delay.ms LONG 30000 0.. hidden
      log.local.retention.bytes LONG -2 -2.. live
      log.local.retention.ms LONG -2 -2.. live
      log.preallocate BOOLEAN false * live
      log.remote.copy.lag.bytes LONG -1 -1.. live
      log.remote.copy.lag.ms LONG 0 -1.. live
      max.request.partition.size.limit INT 2000 1..
      metadata.log.max.snapshot.interval.ms LONG 3600000 0..
      metadata.log.segment.bytes INT 1073741824 8388608..
      metadata.log.segment.ms LONG 604800000 *
      metadata.max.idle.interval.ms INT 500 0..
      metadata.max.retention.bytes LONG 104857600 *
      metadata.max.retention.ms LONG 604800000 *
      metrics.num.samples INT 2 1..
      metrics.recording.level STRING INFO *
      metrics.sample.window.ms LONG 30000 1..
      num.io.threads INT 8 1.. live
      num.network.threads INT 3 1.. live
      num.recovery.threads.per.data.dir INT 2 1.. live
      num.replica.alter.log.dirs.threads INT - *
      offsets.topic.compression.codec INT 0 *
      producer.id.expiration.check.interval.ms INT 600000 1.. hidden
      producer.purgatory.purge.interval.requests INT 1000 *
      queued.max.requests INT 500 1..
      quota.window.num INT 11 1..
      quota.window.size.seconds INT 1 1..
      remote.fetch.max.wait.ms INT 500 1.. live
      remote.list.offsets.request.timeout.ms LONG 30000 1.. live
      remote.log.index.file.cache.total.size.bytes LONG 1073741824 1.. live
      remote.log.index.file.cache.ttl.ms LONG 900000 -1.. hidden
      remote.log.manager.copier.thread.pool.size INT 10 1.. live
      remote.log.manager.copy.max.bytes.per.second LONG 9223372036854775807 1.. live
      remote.log.manager.copy.quota.window.num INT 11 1..
      remote.log.manager.copy.quota.window.size.seconds INT 1 1..
      remote.log.manager.expiration.thread.pool.size INT 10 1.. live
      remote.log.manager.fetch.max.bytes.per.second LONG 9223372036854775807 1.. live
      remote.log.manager.fetch.quota.window.num INT 11 1..
      remote.log.manager.fetch.quota.window.size.seconds INT 1 1..
      remote.log.manager.follower.thread.pool.size INT 2 1.. live
      remote.log.manager.task.interval.ms LONG 30000 1..
      remote.log.manager.task.retry.backoff.max.ms LONG 30000 1.. hidden
      remote.log.manager.task.retry.backoff.ms LONG 500 1.. hidden
      remote.log.manager.task.retry.jitter DOUBLE 0.2 0..0.5 hidden
      remote.log.manager.thread.pool.size INT 2 1..
      remote.log.metadata.custom.metadata.max.bytes INT 128 0..
      remote.log.metadata.manager.class.name STRING \
          org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager *
      remote.log.metadata.manager.class.path STRING - *
      remote.log.metadata.manager.impl.prefix STRING rlmm.config. *
      remote.log.metadata.manager.listener.name STRING - *
      remote.log.reader.max.pending.tasks INT 100 1..
      remote.log.reader.threads INT 10 1.. live
      remote.log.storage.manager.class.name STRING - *
      remote.log.storage.manager.class.path STRING - *
      remote.log.storage.manager.impl.prefix STRING rsm.config. *
      replica.fetch.backoff.ms INT 1000 0..
      replica.socket.receive.buffer.bytes INT 65536 *
      replica.socket.timeout.ms INT 30000 *
      request.timeout.ms INT 30000 *
      sasl.login.connect.timeout.ms INT - *
      sasl.login.read.timeout.ms INT - *
      sasl.login.refresh.buffer.seconds SHORT 300 * live
      sasl.login.refresh.min.period.seconds SHORT 60 * live
      sasl.login.refresh.window.factor DOUBLE 0.8 * live
      sasl.login.refresh.window.jitter DOUBLE 0.05 * live
      sasl.login.retry.backoff.max.ms LONG 10000 *
      sasl.login.retry.backoff.ms LONG 100 *
      sasl.oauthbearer.allow.unverified.audience BOOLEAN false *
      sasl.oauthbearer.allow.unverified.issuer BOOLEAN false *
      sasl.oauthbearer.assertion.algorithm STRING RS256 *
      sasl.oauthbearer.assertion.claim.aud STRING - *
      sasl.oauthbearer.assertion.claim.exp.seconds INT 300 0..86400
      sasl.oauthbearer.assertion.claim.iss STRING - *
      sasl.oauthbearer.assertion.claim.jti.include BOOLEAN false *
      sasl.oauthbearer.assertion.claim.nbf.seconds INT 60 0..3600
      sasl.oauthbearer.assertion.claim.sub STRING - *
      sasl.oauthbearer.assertion.file STRING - *
      sasl.oauthbearer.assertion.private.key.file STRING - *
      sasl.oauthbearer.assertion.private.key.passphrase PASSWORD - *
      sasl.oauthbearer.assertion.template.file STRING - *
      sasl.oauthbearer.client.credentials.client.id STRING - *
      sasl.oauthbearer.client.credentials.client.secret PASSWORD - *
      sasl.oauthbearer.jwt.retriever.class CLASS \
          org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever *
      sasl.oauthbearer.scope STRING - *
      sasl.oauthbearer.token.endpoint.url STRING - *
      server.max.startup.time.ms LONG 9223372036854775807 0.. hidden
      share.coordinator.append.linger.ms INT -1 -1..
      share.coordinator.cached.buffer.max.bytes INT 1048588 524288.. live
      share.coordinator.cold.partition.snapshot.interval.ms INT 300000 1.. hidden
      share.coordinator.state.topic.compression.codec INT 0 *
      share.coordinator.threads INT 1 1..
      share.fetch.purgatory.purge.interval.requests INT 1000 *
      socket.connection.setup.timeout.max.ms LONG 30000 *
      socket.connection.setup.timeout.ms LONG 10000 *
      socket.listen.backlog.size INT 50 1..
      socket.receive.buffer.bytes INT 102400 *
      socket.send.buffer.bytes INT 102400 *
      ssl.allow.dn.changes BOOLEAN false *
      ssl.allow.san.changes BOOLEAN false *
      ssl.keymanager.algorithm STRING SunX509 * live
      ssl.protocol STRING TLSv1.3 * live
      ssl.secure.random.implementation STRING - * live
      ssl.trustmanager.algorithm STRING PKIX * live
      transaction.abort.timed.out.transaction.cleanup.interval.ms INT 10000 1..
      transaction.partition.verification.enable BOOLEAN true * live
      transaction.two.phase.commit.enable BOOLEAN false *
      unclean.leader.election.interval.ms LONG 300000 1.. hidden
      unstable.api.versions.enable BOOLEAN false * hidden
      unstable.feature.versions.enable BOOLEAN false * hidden
      """;

  static final List<Section> SECTIONS =
      List.of(
          new Section(false, "It changes nothing here.", TUNING),
          new Section(true, MissingFeatures.QUOTAS, "client.quota.callback.class CLASS - *"),
          new Section(
              true,
              MissingFeatures.METRICS,
              """
              kafka.metrics.reporters LIST "" *
              metric.reporters LIST org.apache.kafka.common.metrics.JmxReporter * live
              """),
          new Section(
              true,
              MissingFeatures.CRYPTO,
              """
              security.providers STRING - *
              ssl.engine.factory.class CLASS - * live
              ssl.provider STRING - * live
              """));

  private KafkaSettingsTable() {}
}
