# Alert rules for Prometheus. Each alert says what to do. docs/monitoring.md shows how to scrape the nodes.
groups:
  - name: barnabas
    rules:
      - alert: BarnabasNodeDown
        expr: up{job="barnabas"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The node at {{ $labels.instance }} does not answer.
          do: Start the node again. If its process runs, read its log output.
      - alert: BarnabasNodeDoesNotServe
        expr: kafka_server_kafkaserver_brokerstate{job="barnabas"} != 3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} has been starting or stopping for ten minutes.
          do: Open /ready at that address. It says what the node waits for.
      - alert: BarnabasNoActiveController
        expr: sum(kafka_controller_kafkacontroller_activecontrollercount{job="barnabas"}) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The cluster has {{ $value }} active controllers, and needs one.
          do: Run 'barnabas cluster status'. It names the controllers that must be started.
      - alert: BarnabasPartitionsWithoutLeader
        expr: sum(kafka_controller_kafkacontroller_offlinepartitionscount{job="barnabas"}) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Clients cannot use {{ $value }} partitions.
          do: Start the nodes that are down. 'barnabas topics list' shows the topics of these partitions.
      - alert: BarnabasUncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total{job="barnabas"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: A partition has a leader that may lack acknowledged records.
          do: Read the log output of the active controller. Have producers of the named partitions send again what was lost.
      - alert: BarnabasWritesRefused
        expr: kafka_server_replicamanager_underminisrpartitioncount{job="barnabas"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions at {{ $labels.instance }} refuse producers with acks=all."
          do: Start the nodes that are down. If all run, wait until their replicas have caught up.
      - alert: BarnabasUnderReplicated
        expr: kafka_server_replicamanager_underreplicatedpartitions{job="barnabas"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions at {{ $labels.instance }} lack an in-sync replica."
          do: Run 'barnabas cluster status'. Start the nodes that are away. Stop no other node until all replicas are in sync.
      - alert: BarnabasBrokerAway
        expr: sum(kafka_controller_kafkacontroller_fencedbrokercount{job="barnabas"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} brokers are away."
          do: Start them again. 'barnabas cluster remove-broker' removes one that is gone for good.
      - alert: BarnabasDataDirectoryFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount{job="barnabas"} > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} data directories at {{ $labels.instance }} have failed."
          do: Replace the disk, and start the node with an empty directory in its place. The replicas are copied anew.
      - alert: BarnabasDiskHangs
        expr: max_over_time(barnabas_log_directory_unanswered_seconds{job="barnabas"}[5m]) > 1.5
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.directory }} at {{ $labels.instance }} did not answer for {{ $value }} s.
          do: Check the disk and what else uses it. The node leaves its partitions to other brokers meanwhile.
      - alert: BarnabasDiskFills
        expr: |
          barnabas_log_directory_free_bytes{job="barnabas"} / barnabas_log_directory_size_bytes < 0.15
            or predict_linear(barnabas_log_directory_free_bytes{job="barnabas"}[6h], 86400) < 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.directory }} at {{ $labels.instance }} is nearly full, or will be within a day.
          do: Run 'barnabas cluster disks --topics'. Lower retention.ms of the largest topics, or add a disk.
      - alert: BarnabasGroupFallsBehind
        expr: |
          sum by (consumergroup, topic) (kafka_consumergroup_lag{job="barnabas"}) > 10000
            and sum by (consumergroup, topic) (delta(kafka_consumergroup_lag{job="barnabas"}[15m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The group {{ $labels.consumergroup | printf "%q" }} has {{ $value }} unread records in {{ $labels.topic }}, and more and more.
          do: Run 'barnabas groups describe GROUP' for this group. Add members, or find out why they are slow.
      - alert: BarnabasManyOpenFiles
        expr: process_open_fds{job="barnabas"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} has most of its files and connections open.
          do: Raise the limit of open files of the process, and start the node again.
      - alert: BarnabasBusy
        expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent{job="barnabas"} < 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The node at {{ $labels.instance }} uses nearly all of its processors.
          do: Run 'barnabas cluster balance'. If all nodes are busy, add one.
