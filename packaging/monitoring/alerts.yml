# Alert rules for Prometheus. docs/operating/monitoring.md shows how to scrape the nodes.
# The annotation do says in short what to do, and runbook names the section of the manual that has the steps.
# The labels namespace and cluster tell clusters apart. The targets of a single cluster need neither.
# The label scope says whose problem an alert is: that of the cluster's operators, or that of an application's owners.
groups:
  - name: barnabas
    rules:
      - alert: BarnabasNodeDown
        expr: up{job="barnabas"} == 0
        for: 1m
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: The node at {{ $labels.instance }} does not respond.
          do: Restart the node. If its process is running, read its log output.
          runbook: docs/troubleshooting/alerts.md#barnabasnodedown
      - alert: BarnabasClusterMissing
        # Service discovery removes the target of a deleted or pending pod, so that it has no sample of up.
        expr: |
          (group by (namespace, cluster) (last_over_time(up{job="barnabas"}[1d])) unless group by (namespace, cluster) (up{job="barnabas"}))
            or on () absent(up{job="barnabas"})
        for: 2m
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: Prometheus has no target for any node of the cluster.
          do: Check whether the pods are deleted or pending, and check the scrape configuration. If the cluster was removed on purpose, silence this alert for a day.
          runbook: docs/troubleshooting/alerts.md#barnabasclustermissing
      - alert: BarnabasVoterMissing
        expr: |
          max by (namespace, cluster) (kafka_server_raftmetrics_number_of_voters{job="barnabas"})
            - (count by (namespace, cluster) (up{job="barnabas"}
                unless on (namespace, cluster, instance) kafka_server_raftmetrics_current_state{job="barnabas", current_state="observer"})
              or 0 * group by (namespace, cluster) (up{job="barnabas"})) > 0
        for: 5m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: Prometheus has no target for {{ $value }} voters of the quorum.
          do: Run 'barnabas cluster status'. If it names no node that is down, add the missing nodes to the scrape configuration. Otherwise check whether their pods are pending.
          runbook: docs/troubleshooting/alerts.md#barnabasvotermissing
      - alert: BarnabasNodeDoesNotServe
        expr: kafka_server_kafkaserver_brokerstate{job="barnabas"} != 3
        for: 10m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The node at {{ $labels.instance }} has been starting or stopping for ten minutes.
          do: Open /ready at that address. It says what the node waits for.
          runbook: docs/troubleshooting/alerts.md#barnabasnodedoesnotserve
      - alert: BarnabasNoActiveController
        # A node that waits for the quorum at its start has no count yet, and stands for 0.
        expr: |
          sum by (namespace, cluster) (kafka_controller_kafkacontroller_activecontrollercount{job="barnabas"}
            or 0 * kafka_server_kafkaserver_brokerstate{job="barnabas"}) != 1
        for: 1m
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: The cluster has {{ $value }} active controllers, and needs one.
          do: Run 'barnabas cluster status'. It names the controllers that must be started.
          runbook: docs/troubleshooting/alerts.md#barnabasnoactivecontroller
      - alert: BarnabasPartitionsWithoutLeader
        expr: sum by (namespace, cluster) (kafka_controller_kafkacontroller_offlinepartitionscount{job="barnabas"}) > 0
        for: 30s
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: "{{ $value }} partitions are offline: they have no leader."
          do: Start the nodes that are down. 'barnabas topics list' shows the topics of these partitions.
          runbook: docs/troubleshooting/alerts.md#barnabaspartitionswithoutleader
      - alert: BarnabasUncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total{job="barnabas"}[10m]) > 0
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: An unclean leader election may have lost acknowledged records.
          do: Read the log output of the active controller. Have the producers of the partitions that it names resend the lost records.
          runbook: docs/troubleshooting/alerts.md#barnabasuncleanelection
      - alert: BarnabasWritesRefused
        expr: kafka_server_replicamanager_underminisrpartitioncount{job="barnabas"} > 0
        for: 1m
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: "{{ $value }} partitions at {{ $labels.instance }} are below min.insync.replicas, and reject writes with acks=all."
          do: Start the nodes that are down. If all nodes are running, wait until their replicas rejoin the ISR.
          runbook: docs/troubleshooting/alerts.md#barnabaswritesrefused
      - alert: BarnabasUnderReplicated
        expr: kafka_server_replicamanager_underreplicatedpartitions{job="barnabas"} > 0
        for: 10m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: "{{ $value }} partitions at {{ $labels.instance }} are under-replicated."
          do: Run 'barnabas cluster status'. Start the nodes that are down. Stop no other node until all replicas are in the ISR.
          runbook: docs/troubleshooting/alerts.md#barnabasunderreplicated
      - alert: BarnabasBrokerAway
        expr: sum by (namespace, cluster) (kafka_controller_kafkacontroller_fencedbrokercount{job="barnabas"}) > 0
        for: 10m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: "{{ $value }} brokers are fenced."
          do: Restart them. 'barnabas cluster status' says when the balancer replaces their replicas. 'barnabas cluster remove-broker' removes a broker that is permanently lost, if each of its partitions has a leader and a spare broker.
          runbook: docs/troubleshooting/alerts.md#barnabasbrokeraway
      - alert: BarnabasBrokerFlaps
        expr: barnabas_broker_recent_failures{job="barnabas"} >= 3
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: Broker {{ $labels.broker }} has failed {{ $value }} times in ten minutes.
          do: Run 'barnabas explain cluster', which gives the causes. Check the load, the memory and the disks of its machine.
          runbook: docs/troubleshooting/alerts.md#barnabasbrokerflaps
      - alert: BarnabasHealingStalled
        expr: |
          barnabas_balancer_stalled{job="barnabas"} == 1
            and on (namespace, cluster) sum by (namespace, cluster) (kafka_server_replicamanager_underreplicatedpartitions{job="barnabas"}) > 0
        for: 15m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: Partitions are under-replicated, and the balancer holds still ({{ $labels.cause }}).
          do: Run 'barnabas explain cluster', which says what the balancer waits for.
          runbook: docs/troubleshooting/alerts.md#barnabashealingstalled
      - alert: BarnabasDataDirectoryFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount{job="barnabas"} > 0
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: "{{ $value }} data directories at {{ $labels.instance }} have failed."
          do: Replace the disk, and start the node with an empty directory in its place. The node copies its replicas from their leaders.
          runbook: docs/troubleshooting/alerts.md#barnabasdatadirectoryfailed
      - alert: BarnabasDiskHangs
        expr: max_over_time(barnabas_log_directory_unanswered_seconds{job="barnabas"}[5m]) > 1.5
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The disk of {{ $labels.directory }} at {{ $labels.instance }} was hung for {{ $value }} s.
          do: Check the disk and the other processes that use it. Meanwhile other brokers lead the node's partitions where they can.
          runbook: docs/troubleshooting/alerts.md#barnabasdiskhangs
      - alert: BarnabasDiskFills
        expr: |
          barnabas_log_directory_free_bytes{job="barnabas"} / barnabas_log_directory_size_bytes < 0.15
            or predict_linear(barnabas_log_directory_free_bytes{job="barnabas"}[6h], 86400) < 0
        for: 15m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The disk of {{ $labels.directory }} at {{ $labels.instance }} is nearly full, or will be within a day.
          do: Run 'barnabas cluster disks --topics'. Lower retention.ms of the largest topics, or add a disk.
          runbook: docs/troubleshooting/alerts.md#barnabasdiskfills
      - alert: BarnabasRecordsLost
        expr: barnabas_log_directory_unaccepted_losses{job="barnabas"} > 0
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: Partitions in {{ $labels.directory }} at {{ $labels.instance }} have lost acknowledged records.
          do: Run 'barnabas explain cluster', which names the offsets. Save what is set aside with 'barnabas log export', and then run 'barnabas cluster accept-loss'.
          runbook: docs/troubleshooting/alerts.md#barnabasrecordslost
      - alert: BarnabasStrayFolders
        expr: barnabas_log_directory_stray_folders{job="barnabas"} > 0
        for: 1h
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: "{{ $labels.directory }} at {{ $labels.instance }} has {{ $value }} folders of replicas that the node no longer has."
          do: Run 'barnabas explain cluster'. Delete the folders if their topics were deleted or moved on purpose.
          runbook: docs/troubleshooting/alerts.md#barnabasstrayfolders
      - alert: BarnabasBackgroundTaskFails
        expr: barnabas_task_failing{job="barnabas"} == 1
        for: 2m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The task {{ $labels.task }} fails at {{ $labels.instance }}.
          do: Run 'barnabas explain cluster', which gives the reason, the consequence and the remedy.
          runbook: docs/troubleshooting/alerts.md#barnabasbackgroundtaskfails
      - alert: BarnabasBackupIsOld
        expr: |
          min by (namespace, cluster) (barnabas_task_success_age_seconds{job="barnabas", task="BACKUPS"}) > 1800
            or (sum by (namespace, cluster) (kafka_server_brokertopicmetrics_remotelogmetadatacount{job="barnabas"}) > 0
              unless count by (namespace, cluster) (barnabas_task_success_age_seconds{job="barnabas", task="BACKUPS"}))
        for: 10m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: No node has written a recent backup to the object store.
          do: Run 'barnabas cluster status'. Until a backup is written, a restore from the bucket lacks recent records.
          runbook: docs/troubleshooting/alerts.md#barnabasbackupisold
      - alert: BarnabasGroupIsStuck
        expr: barnabas_group_stuck_partitions{job="barnabas"} > 0
        for: 10m
        labels: {severity: warning, scope: application}
        annotations:
          summary: The group {{ $labels.consumergroup | printf "%q" }} does not advance in {{ $value }} partitions.
          do: Run 'barnabas explain group GROUP', which names the member and the offset.
          runbook: docs/troubleshooting/alerts.md#barnabasgroupisstuck
      - alert: BarnabasGroupFallsBehind
        expr: |
          sum by (namespace, cluster, consumergroup, topic) (kafka_consumergroup_lag{job="barnabas"}) > 10000
            and sum by (namespace, cluster, consumergroup, topic) (delta(kafka_consumergroup_lag{job="barnabas"}[15m])) > 0
        for: 15m
        labels: {severity: warning, scope: application}
        annotations:
          summary: The group {{ $labels.consumergroup | printf "%q" }} has a lag of {{ $value }} records in {{ $labels.topic }}, and the lag is growing.
          do: Run 'barnabas groups describe GROUP' for this group. Add members, or find out why they are slow.
          runbook: docs/troubleshooting/alerts.md#barnabasgroupfallsbehind
      - alert: BarnabasDeadLettersNotWritten
        expr: |
          sum by (namespace, cluster, group, topic) (barnabas_queue_pending_dead_letters{job="barnabas"} and barnabas_queue_writes_failing == 1) > 0
        for: 5m
        labels: {severity: warning, scope: application}
        annotations:
          summary: The share group {{ $labels.group | printf "%q" }} cannot write {{ $value }} dead letters of {{ $labels.topic }}.
          do: Run 'barnabas explain group GROUP', which gives the reason. Repair it before the topic's retention deletes the records.
          runbook: docs/troubleshooting/alerts.md#barnabasdeadlettersnotwritten
      - alert: BarnabasMirrorLacksRecords
        expr: barnabas_mirror_stopped_partitions{job="barnabas"} > 0 or barnabas_mirror_late_writes{job="barnabas"} == 1
        for: 1m
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: The mirror {{ $labels.mirror }} has stopped partitions, or its source got records after the promotion.
          do: Run 'barnabas mirror status NAME', which gives the cause and the way out.
          runbook: docs/troubleshooting/alerts.md#barnabasmirrorlacksrecords
      - alert: BarnabasMirrorDiffers
        expr: barnabas_mirror_differing_topics{job="barnabas"} > 0
        for: 5m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The mirror {{ $labels.mirror }} has no copy of {{ $value }} selected topics, or one that keeps other records.
          do: Run 'barnabas mirror status NAME', which names the topics and the obstacles.
          runbook: docs/troubleshooting/alerts.md#barnabasmirrordiffers
      - alert: BarnabasMirrorFallsBehind
        expr: |
          max by (namespace, cluster, mirror) (barnabas_mirror_lag_seconds{job="barnabas"} > 300
            or barnabas_mirror_failing_partitions{job="barnabas"} > 0 or barnabas_mirror_source_failing{job="barnabas"} == 1)
        for: 10m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The mirror {{ $labels.mirror }} is more than five minutes behind, or cannot read from its source.
          do: Run 'barnabas mirror status NAME'. Lag is expected during the first copy.
          runbook: docs/troubleshooting/alerts.md#barnabasmirrorfallsbehind
      - alert: BarnabasObjectStoreFails
        expr: |
          barnabas_tiering_failing_partitions{job="barnabas"} > 0
            or rate(kafka_server_brokertopicmetrics_remotefetcherrors_total{job="barnabas"}[3m]) > 0
        for: 5m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The node at {{ $labels.instance }} cannot use the object store.
          do: Run 'barnabas explain cluster', and see the node's log output. Segments stay on disk until they are uploaded.
          runbook: docs/troubleshooting/alerts.md#barnabasobjectstorefails
      - alert: BarnabasHeapRefusesWork
        expr: |
          increase(barnabas_heap_share_refusals_total{job="barnabas",
            share!~"lag_trends|segments|active_indexes|full_indexes|leader_epochs|compaction|remote_segments|mirrored_offsets|fetch_sessions|follower_sessions|stream_windows|tail_cache|tls_buffers|mbeans"}[3m]) > 0
        for: 1m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The heap share {{ $labels.share }} at {{ $labels.instance }} refuses or holds up work of clients.
          do: Run 'barnabas explain cluster', which says what the share holds. Reduce that, or give the node a larger heap.
          runbook: docs/troubleshooting/alerts.md#barnabasheaprefuseswork
      - alert: BarnabasCertificateExpiresSoon
        # A certificate that was renewed within the last two weeks is short-lived on purpose.
        expr: |
          (barnabas_certificate_expiry_timestamp_seconds{job="barnabas"} - time() < 14 * 86400) >= 7200
            unless changes(barnabas_certificate_expiry_timestamp_seconds{job="barnabas"}[14d]) > 0
        for: 15m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The certificate of the listener {{ $labels.listener }} at {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          do: Renew the certificate, and replace the listener's key store. The node reloads it within a minute.
          runbook: docs/troubleshooting/alerts.md#barnabascertificateexpiressoon
      - alert: BarnabasCertificateExpires
        expr: barnabas_certificate_expiry_timestamp_seconds{job="barnabas"} - time() < 7200
        for: 1m
        labels: {severity: critical, scope: cluster}
        annotations:
          summary: The certificate of the listener {{ $labels.listener }} at {{ $labels.instance }} has expired, or expires within two hours.
          do: Renew the certificate now, and replace the listener's key store. New connections fail while it is expired.
          runbook: docs/troubleshooting/alerts.md#barnabascertificateexpires
      - alert: BarnabasManyOpenFiles
        expr: process_open_fds{job="barnabas"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The node at {{ $labels.instance }} uses more than 80 % of its file descriptors.
          do: Raise the process's limit of open files, and restart the node.
          runbook: docs/troubleshooting/alerts.md#barnabasmanyopenfiles
      - alert: BarnabasBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{job="barnabas"} < 0.1
        for: 15m
        labels: {severity: warning, scope: cluster}
        annotations:
          summary: The node at {{ $labels.instance }} uses more than 90 % of its CPU.
          do: Run 'barnabas cluster balance'. If all nodes are busy, add one.
          runbook: docs/troubleshooting/alerts.md#barnabasbusy
