#!/bin/bash
# Runs a class of Apache Kafka's libraries. Called as one of Kafka's tools, such as kafka-topics.sh, it runs the class of that tool.
set -o nounset -o errexit

tools=org.apache.kafka.tools
declare -A classes=(
  [kafka-acls]=$tools.AclCommand
  [kafka-broker-api-versions]=$tools.BrokerApiVersionsCommand
  [kafka-client-metrics]=$tools.ClientMetricsCommand
  [kafka-cluster]=$tools.ClusterTool
  [kafka-configs]=$tools.ConfigCommand
  [kafka-console-consumer]=$tools.consumer.ConsoleConsumer
  [kafka-console-producer]=$tools.ConsoleProducer
  [kafka-console-share-consumer]=$tools.consumer.ConsoleShareConsumer
  [kafka-consumer-groups]=$tools.consumer.group.ConsumerGroupCommand
  [kafka-consumer-perf-test]=$tools.ConsumerPerformance
  [kafka-delegation-tokens]=$tools.DelegationTokenCommand
  [kafka-delete-records]=$tools.DeleteRecordsCommand
  [kafka-dump-log]=$tools.DumpLogSegments
  [kafka-e2e-latency]=$tools.EndToEndLatency
  [kafka-features]=$tools.FeatureCommand
  [kafka-get-offsets]=$tools.GetOffsetShell
  [kafka-groups]=$tools.GroupsCommand
  [kafka-jmx]=$tools.JmxTool
  [kafka-leader-election]=$tools.LeaderElectionCommand
  [kafka-log-dirs]=$tools.LogDirsCommand
  [kafka-metadata-quorum]=$tools.MetadataQuorumCommand
  [kafka-producer-perf-test]=$tools.ProducerPerformance
  [kafka-reassign-partitions]=$tools.reassign.ReassignPartitionsCommand
  [kafka-replica-verification]=$tools.ReplicaVerificationTool
  [kafka-share-consumer-perf-test]=$tools.ShareConsumerPerformance
  [kafka-share-groups]=$tools.consumer.group.ShareGroupCommand
  [kafka-streams-application-reset]=$tools.StreamsResetter
  [kafka-streams-groups]=$tools.streams.StreamsGroupCommand
  [kafka-transactions]=$tools.TransactionsCommand
  [kafka-topics]=$tools.TopicCommand
  [kafka-verifiable-consumer]=$tools.VerifiableConsumer
  [kafka-verifiable-producer]=$tools.VerifiableProducer
  [kafka-verifiable-share-consumer]=$tools.VerifiableShareConsumer
)

if [ "${1-}" = --tools ]; then
  printf '%s\n' "${!classes[@]}"
  exit
fi
tool=${0##*/}
class=${classes[${tool%.sh}]-}
# shellcheck disable=SC2086 # The options and the class, if any, are words.
exec /opt/barnabas/runtime/bin/java ${KAFKA_HEAP_OPTS:--Xmx256m} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${KAFKA_OPTS-} \
  -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp '/opt/kafka/libs/*' $class "$@"
