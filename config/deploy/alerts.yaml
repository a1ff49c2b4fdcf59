# Prometheus alert rules for conveyor-etl-router. Load this file with `rule_files`. The rules expect a
# scrape job `conveyor` for the path /metrics on each node's http.listen_addr, so that
# {{ $labels.instance }} is a node.
groups:
  - name: conveyor-cluster
    rules:
      - alert: ConveyorNodeDown
        expr: up{job="conveyor"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} is down.
          description: >-
            The process has stopped, hangs, or is unreachable. A cluster of three nodes tolerates the
            loss of one.

      - alert: ConveyorNoLeader
        expr: max(conveyor_raft_has_leader) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader.
          description: >-
            Writes and linearizable reads fail. Usually, no majority of the nodes is running, or they
            cannot reach each other on their Raft addresses.

      - alert: ConveyorNodeWithoutLeader
        expr: conveyor_raft_has_leader == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} knows no leader.
          description: >-
            The node serves only stale reads. Check its connections to the other nodes
            (conveyor_transport_connected) and its log.

      - alert: ConveyorQuorumAtRisk
        expr: conveyor_raft_healthy_voters <= floor(conveyor_raft_voters / 2) + 1 and conveyor_raft_voters > 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The loss of one more node stops the cluster.
          description: >-
            Only {{ $value }} voters are healthy, including the leader. That is exactly a majority.

      - alert: ConveyorCertificateExpires
        expr: min by (instance) (conveyor_certificate_expiry_timestamp_seconds) - time() < 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: A certificate in the chain of {{ $labels.instance }} expires within a week, or has expired.
          description: >-
            `status` names it: the node's own certificate, an intermediate one or the CA. Renew it; the
            node reloads the files within seconds.

      - alert: ConveyorNodeKeepsCrashing
        expr: max_over_time(conveyor_node_crashes[5m]) >= 2
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has crashed {{ $value }} times in a row."
          description: >-
            It waits ever longer for partitions. Check its log and its memory limit.

      - alert: ConveyorClocksDiffer
        expr: abs(conveyor_clock_offset_seconds) > 2
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The clocks of {{ $labels.instance }} and node {{ $labels.peer }} differ by {{ $value }} seconds.
          description: >-
            Tokens expire too early or too late, and timestamps are wrong. Synchronize the clocks.

      - alert: ConveyorStateNearlyFull
        expr: conveyor_state_bytes / conveyor_state_limit_bytes > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The replicated state of {{ $labels.instance }} is near its limit.
          description: >-
            At limits.max_state_bytes, new services, pipelines, checkpoints and offsets are refused.
            conveyor_state_part_bytes shows what takes the space. Delete what is unused, or raise the limit.

      - alert: ConveyorLeaderChangesOften
        expr: max(increase(conveyor_raft_leader_changes_total[15m])) > 4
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
        expr: process_resident_memory_bytes{job="conveyor"} / conveyor_memory_limit_bytes > 0.85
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
        expr: process_open_fds{job="conveyor"} / process_max_fds > 0.6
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
          sum by (instance, method)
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
        expr: sum(increase(conveyor_leases_expired_total{outcome="lapsed"}[5m])) > 20
        labels: { severity: critical }
        annotations:
          summary: "The leases of {{ $value | humanize }} services have expired within 5 minutes."
          description: >-
            The services are unhealthy and receive no records. When many leases expire at once, check
            the network between services and nodes first.

      - alert: ConveyorServicesUnhealthy
        expr: >-
          max by (type) (conveyor_services{health="unhealthy"})
          / on (type) max by (type) (sum by (instance, type) (conveyor_services)) > 0.2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.type }} services are unhealthy."

      - alert: ConveyorGroupsUnsettled
        expr: max(conveyor_groups_unsettled) > 0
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

      - alert: ConveyorStageBlocked
        expr: conveyor_stage_blocked > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Stage {{ $labels.stage }} of pipeline {{ $labels.pipeline }} gets no records.
          description: >-
            It is paused, or its service cannot be reached. `describe pipeline {{ $labels.pipeline }}` shows
            the reason. Records wait on disk.

      - alert: ConveyorRecordsSkipped
        expr: conveyor_stage_skipped_records > 0
        labels: { severity: warning }
        annotations:
          summary: Source {{ $labels.stage }} of pipeline {{ $labels.pipeline }} has skipped records.
          description: >-
            They were gone before they were read. `describe pipeline {{ $labels.pipeline }}` shows the
            reason.

      - alert: ConveyorSlotRetainsWal
        expr: max by (pipeline, stage) (conveyor_source_retained_bytes) > 1e9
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
          - on (instance, pipeline)
          sum by (instance, pipeline) (conveyor_ledger_records{state!="accepted"}) != 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $value }} records of pipeline {{ $labels.pipeline }} are unaccounted for on
            {{ $labels.instance }}.
          description: >-
            Every accepted record is delivered, filtered, dead or waiting. If the numbers differ, the node
            has a bug: keep its data directory and its log, and report it.

      - alert: ConveyorRecordsHeld
        expr: max by (pipeline) (conveyor_absent_record_nodes) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Records of pipeline {{ $labels.pipeline }} may be on an absent node.
          description: >-
            Their partitions wait, so that no record is skipped. `describe pipeline {{ $labels.pipeline }}`
            names the node: start it again, or remove it with `cluster remove`.

      - alert: ConveyorRecordsOnOneDisk
        expr: sum by (pipeline) (conveyor_records_on_one_disk) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $value }} waiting records of pipeline {{ $labels.pipeline }} are on one disk only.
          description: >-
            They are lost with that disk. Copies need `records.copies: 2`, a finished upgrade, and a second node
            with free disk space. `describe pipeline {{ $labels.pipeline }}` says why a node refuses them.

      - alert: ConveyorRecordsLost
        expr: max by (pipeline) (conveyor_lost_partitions) > 0
        labels: { severity: critical }
        annotations:
          summary: >-
            {{ $value }} source partitions of pipeline {{ $labels.pipeline }} lost records with a removed node.
          description: >-
            `describe pipeline {{ $labels.pipeline }}` lists them. A source that resumes at its committed
            offset sends the records again; other senders, such as webhooks, have to repeat them. `offsets reset`
            with `--partition` clears the entry; for a built-in source, use `dismiss {{ $labels.pipeline }}`.

      - alert: ConveyorInputVanished
        expr: max by (pipeline) (conveyor_vanished_inputs) > 0
        labels: { severity: critical }
        annotations:
          summary: >-
            Input of pipeline {{ $labels.pipeline }} has vanished before it was read.
          description: >-
            `describe pipeline {{ $labels.pipeline }}` says what is missing. Supply it again if you can.
            `dismiss {{ $labels.pipeline }}` clears the notices.

      - alert: ConveyorDeadRecords
        expr: conveyor_dead_records > 0
        labels: { severity: warning }
        annotations:
          summary: >-
            {{ $value }} records have failed for good in stage {{ $labels.stage }} of pipeline
            {{ $labels.pipeline }}.
          description: >-
            `dead list {{ $labels.pipeline }}` shows the reason. Fix the cause, then replay them.

      - alert: ConveyorRecordsRejected
        expr: rate(conveyor_records_pushed_total{result="rejected"}[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} rejects records because they are invalid or no pipeline accepts them."
