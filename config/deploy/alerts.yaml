# Prometheus alert rules for conveyor-etl-router. Load this file with `rule_files`. The rules expect
# scrape jobs whose names start with `conveyor`, for the path /metrics on each voter's http.listen_addr.
# Each voter reports the problems of its whole cluster, also those of workers.
groups:
  - name: conveyor-problems
    rules:
      - alert: ConveyorProblem
        expr: >-
          max by (cluster_id, code, effect, pipeline, stage, node_id)
          (conveyor_problems{effect!~"loss|advice",code!="no_majority"})
        for: 1m
        labels: { severity: warning }
        annotations: &problem
          summary: >-
            {{ $labels.code }} in cluster {{ $labels.cluster_id }}
            {{- with $labels.pipeline }}, pipeline {{ . }}{{ end }}
            {{- with $labels.stage }}, stage {{ . }}{{ end }}
            {{- with $labels.node_id }}, node {{ . }}{{ end }}.
          description: "`get problems {{ $labels.code }}` shows the cause and the remedy."

      - alert: ConveyorRecordsLost
        expr: max by (cluster_id, code, effect, pipeline, stage, node_id) (conveyor_problems{effect="loss"})
        labels: { severity: critical }
        annotations: *problem

      - alert: ConveyorNoLeader
        expr: max by (cluster_id, code, effect, node_id) (conveyor_problems{code="no_majority"})
        for: 15s
        labels: { severity: critical }
        annotations: *problem

      - alert: ConveyorClusterDown
        # The first part also finds one cluster among several in a job, or whose targets are gone.
        expr: >-
          max by (job, cluster_id) (max_over_time(conveyor_cluster_info[1d]))
          unless on (cluster_id) conveyor_cluster_info
          or on (job) max by (job) (up{job=~"conveyor.*"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No voter of cluster {{ or $labels.cluster_id $labels.job }} responds.
          description: Start the nodes. For a cluster that was deleted, this alert ends after a day.

  - name: conveyor-cluster
    rules:
      - alert: ConveyorNodeDown
        expr: up{job=~"conveyor.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} is down.
          description: >-
            The process has stopped, hangs, or is unreachable. A cluster of three nodes tolerates the
            loss of one.

      - alert: ConveyorClocksDiffer
        expr: abs(conveyor_clock_offset_seconds) > 2
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The clocks of {{ $labels.instance }} and node {{ $labels.peer }} differ by {{ $value }} seconds.
          description: >-
            Tokens expire too early or too late, and timestamps are wrong. Synchronize the clocks.

      - alert: ConveyorLeaderChangesOften
        expr: >-
          max by (cluster_id) (increase(conveyor_raft_leader_changes_total[15m])
          * on (job, instance) group_left (cluster_id) conveyor_cluster_info) > 4
        labels: { severity: warning }
        annotations:
          summary: The leader has changed {{ $value | humanize }} times in 15 minutes.
          description: >-
            Possible causes are slow disks (conveyor_storage_commit_duration_seconds), CPU overload
            (conveyor_event_loop_lag_seconds) and network problems
            (conveyor_raft_peer_round_trip_seconds). A longer cluster.election_timeout_ms may help.

      - alert: ConveyorFollowerBehind
        expr: conveyor_raft_peer_lag_entries > 10000
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.peer }} is {{ $value }} log entries behind the leader.
          description: The node is down or slow, or it is receiving a snapshot.

      - alert: ConveyorApplySlow
        expr: conveyor_raft_commit_index - conveyor_raft_applied_index > 5000
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} applies log entries more slowly than the cluster commits them.

  - name: conveyor-node
    rules:
      - alert: ConveyorDiskSlow
        expr: >-
          histogram_quantile(0.99, rate(conveyor_storage_commit_duration_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Writes to the Raft log take {{ $value | humanizeDuration }} on {{ $labels.instance }}.
          description: >-
            Every write waits for the disks of a majority. If a write takes longer than the election
            timeout, the cluster elects another leader.

      - alert: ConveyorEventLoopSlow
        expr: histogram_quantile(0.99, rate(conveyor_event_loop_lag_seconds_bucket[5m])) > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The event loop of node {{ $labels.instance }} lags by {{ $value | humanizeDuration }}.
          description: The node needs more than one CPU core, or other processes take its CPU time.

      - alert: ConveyorMemoryNearLimit
        expr: process_resident_memory_bytes{job=~"conveyor.*"} / conveyor_memory_limit_bytes > 0.85
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory limit.

      - alert: ConveyorDiskNearFull
        expr: conveyor_disk_free_bytes / conveyor_disk_size_bytes < 0.15
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Only {{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free.
          description: >-
            With a nearly full disk, a node refuses new records and takes no copies. Enlarge the volume,
            or replay or discard dead letters.

      - alert: ConveyorDiskFillsUp
        expr: predict_linear(conveyor_disk_free_bytes[1h], 4 * 3600) < 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: At the rate of the last hour, the disk of {{ $labels.instance }} is full within four hours.

      - alert: ConveyorDescriptorsNearLimit
        expr: process_open_fds{job=~"conveyor.*"} / process_max_fds > 0.6
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.
          description: >-
            Near the limit, the node closes new connections. Raise it: `ulimit -n`, or
            LimitNOFILE of systemd.

      - alert: ConveyorConnectionsShed
        expr: increase(conveyor_port_connections_shed_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} closes connections to its {{ $labels.port }} port for lack of descriptors."
          description: Raise the limit of open files, or find the client that opens so many connections.

      - alert: ConveyorPortFailed
        expr: conveyor_port_up == 0 or increase(conveyor_port_failures_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: The {{ $labels.port }} port of {{ $labels.instance }} has stopped accepting connections.
          description: >-
            The node listens again by itself, and /livez fails until it succeeds. The usual cause is the
            limit of open files.

      - alert: ConveyorRequestsRejected
        expr: >-
          sum by (job, instance, method)
          (rate(conveyor_grpc_requests_total{code="RESOURCE_EXHAUSTED",method!~".*/Watch.*"}[5m])) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} rejects calls of {{ $labels.method }} because a limit is reached."
          description: >-
            The status message names the limit: the size of the state (conveyor_state_bytes), memory,
            pending writes, or the number of objects of one kind.

      - alert: ConveyorWritesFail
        expr: >-
          rate(conveyor_raft_proposals_failed_total[5m])
          / rate(conveyor_raft_proposals_total[5m]) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the writes on {{ $labels.instance }} fail."

      - alert: ConveyorInternalErrors
        expr: rate(conveyor_grpc_requests_total{code=~"INTERNAL|DATA_LOSS"}[5m]) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.method }} fails with {{ $labels.code }} on {{ $labels.instance }}."
          description: The cause is a bug or a disk error. See the node's log.

      - alert: ConveyorRaftConnectionsRefused
        expr: rate(conveyor_transport_connections_refused_total[5m]) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses connections to its Raft port: {{ $labels.reason }}."
          description: The client is not a member of the cluster, or the members' versions or settings do not match.

  - name: conveyor-services
    rules:
      - alert: ConveyorManyLeasesExpired
        expr: increase(conveyor_leases_expired_total{outcome="lapsed"}[5m]) > 20
        labels: { severity: critical }
        annotations:
          summary: "The leases of {{ $value | humanize }} services have expired within 5 minutes."
          description: >-
            The services are unhealthy and receive no records. When many leases expire at once, check
            the network between services and nodes first.

      - alert: ConveyorServicesUnhealthy
        expr: >-
          max by (cluster_id, type) (conveyor_services{health="unhealthy"}
          / ignoring (health) sum without (health) (conveyor_services)
          * on (job, instance) group_left (cluster_id) conveyor_cluster_info) > 0.2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.type }} services are unhealthy."

      - alert: ConveyorGroupsUnsettled
        expr: >-
          max by (cluster_id) (conveyor_groups_unsettled
          * on (job, instance) group_left (cluster_id) conveyor_cluster_info) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Partitions of {{ $value }} consumer groups have been moving for 15 minutes.
          description: A member has not acknowledged the revocation of its partitions.

      - alert: ConveyorWatchersTooSlow
        expr: rate(conveyor_slow_watchers_ended_total[15m]) > 0.1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Clients of watches on {{ $labels.instance }} read too slowly.

  - name: conveyor-records
    rules:
      - alert: ConveyorStageNearFull
        expr: conveyor_buffer_utilization_ratio > 0.9
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: >-
            Stage {{ $labels.stage }} of pipeline {{ $labels.pipeline }} is
            {{ $value | humanizePercentage }} full on {{ $labels.instance }}.
          description: Its sources are slowed down by backpressure. When the stage is full, they have to pause.

      - alert: ConveyorBufferNearFull
        expr: conveyor_buffer_used_records / conveyor_buffer_capacity_records > 0.9
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The buffer of {{ $labels.instance }} is {{ $value | humanizePercentage }} full.

      - alert: ConveyorRecordsDelayed
        expr: conveyor_buffer_oldest_record_seconds > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            A record has been waiting for stage {{ $labels.stage }} of pipeline {{ $labels.pipeline }}
            for {{ $value | humanizeDuration }}.
          description: No service hosts the stage, or its deliveries keep failing (conveyor_stage_retries_total).

      - alert: ConveyorSlotRetainsWal
        expr: conveyor_source_retained_bytes > 1e9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: PostgreSQL keeps more than 1 GB of WAL for pipeline {{ $labels.pipeline }}.
          description: >-
            The disk of the database fills until the changes are delivered or the pipeline is deleted.
            `describe pipeline {{ $labels.pipeline }}` shows what blocks it.

      - alert: ConveyorLedgerMismatch
        expr: >-
          conveyor_ledger_records{state="accepted"}
          - on (job, instance, pipeline)
          sum by (job, instance, pipeline) (conveyor_ledger_records{state!="accepted"}) != 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $value }} records of pipeline {{ $labels.pipeline }} are unaccounted for on
            {{ $labels.instance }}.
          description: >-
            Every accepted record is delivered, filtered, dead or waiting. If the numbers differ, the node
            has a bug: keep its data directory and its log, and report it.

      - alert: ConveyorRecordsRejected
        expr: rate(conveyor_records_pushed_total{result="rejected"}[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} rejects records because they are invalid or no pipeline accepts them."
