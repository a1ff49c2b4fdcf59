# The tests of the manual's guarantees: page, heading, first cell of the row. guarantees_test.ts checks this file.
#
# name: a test, step or case, exactly as it is written in the file.
# runBy: the test file that runs it, if the file is a helper.

docs/guarantees.md:
  Built-in sources:
    finishes within a second:
      - file: lib/engine/sources/late_writes_test.ts
        name: "records that finish at once are never stored, and count from their commit on"
    waits longer, has a dead letter, or meets a stop, `disable` or a move:
      - file: lib/engine/sources/late_writes_test.ts
        name: "records that wait outlive their node, with their types and their position"
      - file: tests/contract/sources/same_output_long_test.ts
        name: "on a node, also after kill -9 with the input gone"
      - file: tests/e2e/records/waiting_records_long_test.ts
        name: "records of a disabled pipeline are drained without their file"
    meets a crash before either:
      - file: lib/engine/sources/late_writes_test.ts
        name: "records without a copy are not counted, and are dropped when their partition moves"
      - file: tests/e2e/records/read_again_long_test.ts
        name: "crashes in the middle of a file leave ids, ledger and dead letters exact"

  What survives:
    A node is stopped:
      - file: tests/cluster/copies_long_test.ts
        name: a cluster that grows makes copies, goes on after a planned stop, and needs two disks
      - file: tests/e2e/records/stops_long_test.ts
        name: a restart keeps a partition that one sink has written, and a move counts its repeats
      - file: lib/engine/replication/copies_test.ts
        name: after a planned stop, ${kind} records go on at once
      - file: tests/cluster/moved_sources_long_test.ts
        name: waiting rows of postgres and items of poll arrive after their node is stopped
      - file: lib/engine/replication/letters_test.ts
        name: the dead letters of an absent node can be listed, and replayed once it is removed
    A node crashes, or loses its disk:
      - file: tests/cluster/copies_long_test.ts
        name: what a destroyed node has acknowledged arrives in order, and counts once
      - file: lib/engine/replication/copies_test.ts
        name: "${kind} records are delivered in order without their owner, and counted once"
      - file: lib/engine/replication/letters_test.ts
        name: the dead letters of an absent node can be listed, and replayed once it is removed
    A machine is lost, with one voter and any workers:
      - file: tests/cluster/machines_long_test.ts
        name: a machine with a voter and a worker is destroyed, and nothing is lost
    The record files come back older:
      - file: lib/engine/sources/bad_disks_test.ts
        name: "the records and the position of a built-in source outlive an older disk of the ${role}"
      - file: tests/cluster/bad_disks_long_test.ts
        name: owner and holder come back with an older disk, and then the owner is lost
      - file: lib/engine/replication/bad_disks_test.ts
        name: the gap of an owner with an older disk waits for a holder that is slow
      - file: lib/engine/replication/bad_disks_test.ts
        name: lost dead letters come back from a holder that was absent at the start
    The record files are cut, or do not open:
      - file: lib/engine/replication/second_failures_test.ts
        name: "numbered records return to the emptied disk of their ${role}"
      - file: tests/cluster/bad_disks_long_test.ts
        name: a node with a cut or unreadable database is refilled with records, dead letters, keys and counts
    A record or its copy is damaged:
      - file: lib/engine/replication/second_failures_test.ts
        name: a damaged record with a number is replaced by its copy
      - file: lib/engine/sources/bad_disks_test.ts
        name: "a dead letter that is damaged on its ${role} is replaced from the other disk"
      - file: tests/cluster/bad_disks_long_test.ts
        name: a damaged record is read from its copy, and a damaged copy is made again
      - file: lib/engine/dispatch/dispatcher_test.ts
        name: a record that is damaged on disk becomes a dead letter
    A node is lost while the other disks are full:
      - file: lib/engine/replication/second_failures_test.ts
        name: dead letters outlive their node while the other disks are full
      - file: tests/cluster/bad_disks_long_test.ts
        name: a takeover on disks that are 90 % full delivers everything
      - file: lib/engine/replication/bad_disks_test.ts
        name: copies that are spread over two full disks are delivered piece by piece
    Most nodes are down:
      - file: lib/engine/sources/bad_disks_test.ts
        name: while most nodes are down, a built-in source keeps its records and dead letters, and accepts none
      - file: tests/cluster/copies_long_test.ts
        name: a cluster that grows makes copies, goes on after a planned stop, and needs two disks
      - file: tests/cluster/losses_long_test.ts
        name: the failure of one node, of most nodes and of one disk cost what the page says
    "Two disks at once, or one with `records.copies: 1`":
      - file: tests/cluster/copies_long_test.ts
        name: without copies, records on one disk and their loss are reported
      - file: lib/engine/replication/copies_test.ts
        name: the loss of owner and holder of ${kind} records is reported
      - file: lib/engine/all_nodes/node_removal_test.ts
        name: a node with dead letters, or without response, is removed only by force
    A single node crashes:
      - file: tests/e2e/records/waiting_records_long_test.ts
        name: a post is delivered from the disk
      - file: lib/engine/record_router_test.ts
        name: a restarted node continues with the records on its disk
      - file: tests/e2e/records/read_again_long_test.ts
        name: crashes in the middle of a file leave ids, ledger and dead letters exact
      - file: lib/engine/dispatch/crash_test.ts
        name: a crash neither loses nor duplicates stored dead letters

  The replicated state:
    One node stops or crashes:
      - file: tests/cluster/leader_crash_test.ts
        name: a new leader takes over after a crash, and no acknowledged write is lost
    The disk of one node:
      - file: tests/cluster/losses_long_test.ts
        name: the failure of one node, of most nodes and of one disk cost what the page says
    The record files of one node:
      - file: tests/cluster/bad_disks_long_test.ts
        name: a node with a cut or unreadable database is refilled with records, dead letters, keys and counts
    Most nodes stop or crash:
      - file: tests/cluster/losses_long_test.ts
        name: the failure of one node, of most nodes and of one disk cost what the page says
    The disks of most nodes:
      - file: lib/app/restore/restore_test.ts
        name: a stopped node is restored with entries that only it may have
      - file: tests/cluster/bad_disks_long_test.ts
        name: a cluster that is restored from a holder delivers the copies
    All disks, with a backup:
      - file: tests/cluster/backup_long_test.ts
        name: a backup under load has every write from before it, and clients go on
    All disks, without a backup:
      - file: tests/e2e/records/waiting_records_long_test.ts
        name: without its disk, the node starts empty and takes the manifest again

  Losses:
    A node has an older disk while another is absent:
      - file: lib/engine/replication/bad_disks_test.ts
        name: "an older disk of the ${role} waits for the absent node that has the rest"
      - file: lib/engine/replication/bad_disks_test.ts
        name: "records that only an older disk and a removed node had are listed as lost"
    Two of five nodes become absent at about the same time:
      - file: lib/engine/replication/second_failures_test.ts
        name: with two of five nodes absent, delivery waits until both are removed
      - file: lib/engine/replication/rare_cases_test.ts
        name: with two of five nodes absent, delivery waits until one is back
    Two of five nodes are lost:
      - file: lib/engine/replication/second_failures_test.ts
        name: two of five nodes that are lost at once lose only what no third node has
      - file: lib/engine/replication/second_failures_test.ts
        name: if owner and holder are lost, a removal needs --force
      - file: lib/engine/replication/bad_disks_test.ts
        name: two of five nodes that are lost one after the other lose nothing
    A copy is damaged, and its owner is lost before the holder's next start:
      - file: lib/engine/replication/second_failures_test.ts
        name: a copy with a damaged header loses its own records, and the loss is listed
      - file: lib/engine/replication/copies_test.ts
        name: a damaged copy waits for its owner, whose removal loses only the damaged record
    A dead letter is damaged before it has a copy:
      - file: lib/engine/replication/letters_test.ts
        name: a dead letter that is damaged before it has a copy is replaced by its record
    A record is damaged before it has a copy:
      - file: lib/engine/replication/second_failures_test.ts
        name: a record that is damaged before its copy arrives if its sender repeats it
      - file: lib/engine/dispatch/dispatcher_test.ts
        name: a record that is damaged on disk becomes a dead letter

  Repeats:
    A node crashes within a second of reading from a SQL database, `s3` or `poll`:
      - file: tests/contract/steps/losses_long_test.ts
        name: "source ${name}: a crash repeats a record with a new number"
      - file: tests/contract/steps/losses_long_test.ts
        name: "source ${database}: a crash repeats a row with a new number"
      - file: lib/engine/sources/late_writes_test.ts
        name: "records without a copy are not counted, and are dropped when their partition moves"
    A node is suspended during a call for longer than `records.owner_timeout_secs`:
      - file: lib/engine/replication/rare_cases_test.ts
        name: an owner that is suspended during a call repeats only that batch
    A node is lost while replays wait on it:
      - file: lib/engine/replication/second_failures_test.ts
        name: replays that wait on a lost node are dead letters again
      - file: lib/engine/replication/bad_disks_test.ts
        name: "a finished replay does not come back as a dead letter: ${loss}"
    A partition moves after a replay without `--committed`:
      - file: lib/engine/replication/second_failures_test.ts
        name: a replay before its commit arrives twice if its partition moves
      - file: lib/engine/replication/counts_test.ts
        name: --committed replays no dead letter whose record the next owner would deliver again
      - file: lib/engine/all_nodes/cluster_records_test.ts
        name: replayed records survive a crash, and do not change the committed offset
      - file: lib/engine/replication/lost_node_test.ts
        name: the replicated ledger counts a replay as dead until it is finished
    A node is lost just after a discard:
      - file: lib/engine/replication/second_failures_test.ts
        name: dead letters return if their node is lost before another learns of the discard
      - file: lib/engine/replication/rare_cases_test.ts
        name: "discarded dead letters stay away after ${loss}"

  Exactly once:
    a node crashes, or another one takes over:
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: the parts of a file arrive once, although the node is killed
      - file: tests/e2e/mysql/exactly_once_steps.ts
        name: a repeated record adds no row, also from two nodes at once
        runBy: tests/e2e/mysql/servers_long_test.ts
      - file: tests/simulation/first_seeds_long_test.ts
        name: ten runs with exactlyOnce have each row once
    a suspended node wakes up and completes its write:
      - file: tests/e2e/mysql/exactly_once_steps.ts
        name: an earlier owner, and a table without transactions, are refused
        runBy: tests/e2e/mysql/servers_long_test.ts
      - file: tests/contract/steps/suspended_write_long_test.ts
        name: the next owner waits for a suspended write until the time limit of calls
      - file: lib/connectors/postgres/exactly_once_long_test.ts
        name: the transaction of a write may be idle for at most 30 seconds
    the answer to a commit is lost:
      - file: tests/e2e/mysql/exactly_once_steps.ts
        name: a repeated record adds no row, also from two nodes at once
        runBy: tests/e2e/mysql/servers_long_test.ts
      - file: tests/simulation/first_seeds_long_test.ts
        name: ten runs with exactlyOnce have each row once
    "`split`, a service with several outputs, `${…}`":
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: the outputs of a service arrive once after a kill
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: the parts of a file arrive once, although the node is killed
      - file: tests/simulation/first_seeds_long_test.ts
        name: ten runs with exactlyOnce have each row once
    a record reaches the sink on two branches:
      - file: tests/e2e/records/exactly_once_limits_long_test.ts
        name: a repeated post is written once for each branch
      - file: tests/simulation/first_seeds_long_test.ts
        name: ten runs with exactlyOnce have each row once
    the pipeline is edited, or a dead letter is replayed:
      - file: tests/simulation/first_seeds_long_test.ts
        name: ten runs with exactlyOnce have each row once
    "`offsets reset`, `offsets delete`":
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: a new pipeline of the same name writes again, and so does a reset
      - file: tests/e2e/records/exactly_once_limits_long_test.ts
        name: offsets delete writes the rows again
    the pipeline is deleted and applied again:
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: a new pipeline of the same name writes again, and so does a reset
    "`once` runs again":
      - file: tests/e2e/records/exactly_once_limits_long_test.ts
        name: a job writes generated rows again only without --data-dir
    "`conveyor_progress` is emptied":
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: posts arrive once, and a database that goes back is reported
    the database is restored, or loses commits:
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: posts arrive once, and a database that goes back is reported
      - file: lib/connectors/postgres/exactly_once_long_test.ts
        name: lost commits take their partitions back, unless the checkpoint lags
    an edit changes `table`, `path` or a `split`, or adds the option:
      - file: tests/e2e/records/exactly_once_limits_long_test.ts
        name: a waiting record is written again after an edit of table, split or the option
    an edit replaces the `path` of a file by a pattern:
      - file: tests/e2e/records/exactly_once_limits_long_test.ts
        name: a file is written again when a pattern replaces its path
      - file: lib/engine/catalog/edit_effects_test.ts
        name: "edits that repeat rows get a warning"
    the sink has taken the id of another sink:
      - file: tests/e2e/records/exactly_once_limits_long_test.ts
        name: dead letters of another sink with the same id need --force
    the cluster is restored:
      - file: lib/connectors/postgres/exactly_once_long_test.ts
        name: a restored cluster writes a waiting post again
    "the table has no transactions: unlogged, foreign or MyISAM":
      - file: lib/connectors/postgres/exactly_once_long_test.ts
        name: unlogged and foreign tables are refused
      - file: tests/e2e/mysql/exactly_once_steps.ts
        name: an earlier owner, and a table without transactions, are refused
        runBy: tests/e2e/mysql/servers_long_test.ts

  Mirrors:
    A table loses its key:
      - file: tests/e2e/mirror/reading_cases.ts
        name: a table that loses its key leaves the publication
        runBy: tests/e2e/mirror/cases_long_test.ts
    Two tables have the same target:
      - file: tests/e2e/mirror/schema_cases.ts
        name: two tables with one target are refused
        runBy: tests/e2e/mirror/cases_long_test.ts
      - file: tests/e2e/mirror/schema_cases.ts
        name: tables that share a target through a transform keep each other's rows
        runBy: tests/e2e/mirror/cases_long_test.ts
    A new column has the name of a dropped one:
      - file: tests/e2e/mirror/schema_cases.ts
        name: a column takes the name of one that was dropped or renamed
        runBy: tests/e2e/mirror/cases_long_test.ts
    A table is read again, and a transform changes its key or another pipeline has its target:
      - file: tests/e2e/mirror/rare_cases_long_test.ts
        name: rows that are gone stay if a transform changes the key
      - file: tests/e2e/mirror/rare_cases_long_test.ts
        name: rows of a pipeline without create stay in a shared target until it is deleted
      - file: tests/e2e/mirror/sink_cases.ts
        name: a pipeline with a publication shares only the tables that it fills
        runBy: tests/e2e/mirror/rare_cases_long_test.ts
      - file: tests/e2e/mirror/schema_cases.ts
        name: tables that share a target through a transform keep each other's rows
        runBy: tests/e2e/mirror/cases_long_test.ts
      - file: tests/e2e/mirror/schema_cases.ts
        name: pipelines share a table if their targets are equal, however they are written
        runBy: tests/e2e/mirror/cases_long_test.ts
    A table is read again:
      - file: tests/e2e/mirror/rare_cases_long_test.ts
        name: a file gets a truncate before the rows that are read again
      - file: tests/e2e/mirror/rare_cases_long_test.ts
        name: "the rows of a detached partition are deleted"
    "A row stops passing a `filter` with `deletes: false`, or a step is edited":
      - file: lib/engine/catalog/validate_steps_test.ts
        name: "a new mirror deletes rows that stop passing its filter, and a stored one blocks"
      - file: lib/engine/catalog/edit_effects_test.ts
        name: "an edit that leaves old rows in a mirror names reread"
    A table has no key:
      - file: tests/e2e/mirror/rare_cases_long_test.ts
        name: reread removes the repeated rows of a table without a key
      - file: lib/connectors/postgres/changes_source_long_test.ts
        name: "partitions have the name of their table; a table without a key has whole rows"

docs/records.md:
  Order and failures:
    "1 or 2":
      - file: lib/engine/dispatch/failing_batch_test.ts
        name: "1 or 2 failing records become dead letters after their retries"
    "3 to 9":
      - file: lib/engine/dispatch/failing_batch_test.ts
        name: "3 to 9 failing records become dead letters after 5 minutes"
    "10 or more":
      - file: lib/engine/dispatch/failing_batch_test.ts
        name: "10 failing records block the stage and wait"

docs/exactly-once.md:
  Sources:
    "`socket`":
      - file: lib/databases/sql/exactly_once/check_test.ts
        name: exactlyOnce takes the sources whose records keep their ids
    "`kafka`, `nats`, `redis`, `generate`":
      - file: tests/e2e/records/exactly_once_kafka_long_test.ts
        name: messages of Kafka arrive once, although the node is killed during its commits
      - file: lib/databases/sql/exactly_once/check_test.ts
        name: exactlyOnce takes the sources whose records keep their ids
      - file: tests/e2e/records/exactly_once_limits_long_test.ts
        name: a job writes generated rows again only without --data-dir
    "a [work queue](queues.md)":
      - file: tests/contract/queues/queues_long_test.ts
        name: a node loses nothing in an outage, a stop or a kill
      - file: lib/steps/queues/consume_queue_test.ts
        name: a job refuses exactlyOnce before it connects
    "`file`, also followed":
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: "the parts of a file arrive once, although the node is killed"
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: "after a restore, every file resumes where the database is"
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: "a file keeps its ids with new options, and as a copy of itself"
    "`s3`":
      - file: tests/e2e/records/exactly_once_long_test.ts
        name: "rows of s3 and of a followed file arrive once after a kill"
    "`http`":
      - file: tests/e2e/records/exactly_once_limits_long_test.ts
        name: a repeated post is written once for each branch
    a service that pushes:
      - file: lib/databases/sql/exactly_once/check_test.ts
        name: exactlyOnce takes the sources whose records keep their ids
      - file: tests/simulation/first_seeds_long_test.ts
        name: ten runs with exactlyOnce have each row once
    standard input, `poll`, `download`:
      - file: lib/databases/sql/exactly_once/check_test.ts
        name: "exactlyOnce is refused with the reason"
    "`postgres`, `postgres_changes`, `mysql`, `mysql_changes`, `sqlite`":
      - file: lib/databases/sql/exactly_once/sources_test.ts
        name: exactlyOnce refuses every SQL source

docs/mirror.md:
  Schema changes:
    a column is added:
      - file: tests/e2e/mirror/schema_cases.ts
        name: columns are added, renamed, swapped, retyped and dropped
        runBy: tests/e2e/mirror/cases_long_test.ts
    a column is renamed, or gets another type:
      - file: tests/e2e/mirror/schema_cases.ts
        name: columns are added, renamed, swapped, retyped and dropped
        runBy: tests/e2e/mirror/cases_long_test.ts
    a column is dropped:
      - file: tests/e2e/mirror/schema_cases.ts
        name: columns are added, renamed, swapped, retyped and dropped
        runBy: tests/e2e/mirror/cases_long_test.ts
      - file: tests/e2e/mirror/schema_cases.ts
        name: a key and a name change while the source is stopped, and nothing is dropped
        runBy: tests/e2e/mirror/cases_long_test.ts
    the primary key changes:
      - file: tests/e2e/mirror/schema_cases.ts
        name: a key and a name change while the source is stopped, and nothing is dropped
        runBy: tests/e2e/mirror/cases_long_test.ts
      - file: tests/e2e/mirror/schema_cases.ts
        name: a key gets another type in two sinks
        runBy: tests/e2e/mirror/cases_long_test.ts
    a table is renamed:
      - file: tests/e2e/mirror/schema_cases.ts
        name: a key and a name change while the source is stopped, and nothing is dropped
        runBy: tests/e2e/mirror/cases_long_test.ts
    a table is added to `tables` or the publication:
      - file: tests/e2e/mirror/reading_cases.ts
        name: an added table without a key has its rows once, and an idle transaction stops nothing
        runBy: tests/e2e/mirror/cases_long_test.ts
      - file: tests/e2e/mirror/reading_cases.ts
        name: edits of the publication lose no change
        runBy: tests/e2e/mirror/cases_long_test.ts
    a table is dropped:
      - file: tests/e2e/mirror/rare_cases_long_test.ts
        name: a dropped table stays in the sink, and is named while the others flow
    a partition is attached, detached or truncated:
      - file: tests/e2e/mirror/reading_cases.ts
        name: partitions are attached, truncated and dropped
        runBy: tests/e2e/mirror/cases_long_test.ts
      - file: tests/e2e/mirror/rare_cases_long_test.ts
        name: the rows of a detached partition are deleted

docs/pipelines.md:
  Editing a pipeline:
    "`delete --force` made it, and the pipeline was created again":
      - file: lib/engine/dispatch/pipeline_change_test.ts
        name: the dead letters of a deleted pipeline can be replayed once it exists again
    its stage or later ones have changed:
      - file: tests/e2e/once_cron_long_test.ts
        name: "--replay delivers each dead letter once from its stage, also after a failed replay"
    steps were added right before its stage:
      - file: tests/e2e/edits_test.ts
        name: a dead letter is replayed to its own sink, through a step that was added before it
    earlier steps have changed:
      - file: tests/e2e/edits_test.ts
        name: a replay that would pass parts of two versions needs force
      - file: tests/e2e/records/replay_after_edit_long_test.ts
        name: a replay skips a change of an earlier step
    earlier steps have changed, and so has its stage or a later one:
      - file: tests/e2e/edits_test.ts
        name: a replay that would pass parts of two versions needs force
    its stage was removed:
      - file: lib/engine/all_nodes/cluster_records_test.ts
        name: dead letters of a removed stage are kept, and can't be replayed

docs/once.md:
  Continuing:
    One of several sinks has failed:
      - file: tests/e2e/once_cron_long_test.ts
        name: a sink does not get its records again because another one has failed
      - file: tests/e2e/once_cron_long_test.ts
        name: a job that fails waits for the answer of a slow sink, and does not repeat its record
    The last run ended by `kill -9`:
      - file: tests/e2e/once_long_test.ts
        name: after kill -9, only the record in delivery is written twice
      - file: tests/e2e/once_long_test.ts
        name: records survive a blocked sink, kill -9 and Ctrl-C
    An edit repeats or skips records:
      - file: tests/e2e/once_shared_long_test.ts
        name: waiting records stay while another job runs, and an edit that affects them warns
    The directory has pipelines of other jobs:
      - file: tests/e2e/once_long_test.ts
        name: jobs that share a data directory run only their own pipelines
    The directory is in use, or is that of a node:
      - file: tests/e2e/once_lock_long_test.ts
        name: a job is refused while another one uses its data directory
      - file: tests/e2e/once_long_test.ts
        name: what needs a node is refused, and so is the data directory of one

docs/mysql.md:
  The binary log:
    the log is off, or lacks rows or metadata; a privilege is missing:
      - file: tests/e2e/mysql/changes_steps.ts
        name: a wrong setting and a missing privilege name their statement
        runBy: tests/e2e/mysql/servers_long_test.ts
      - file: tests/e2e/mysql/mirror_steps.ts
        name: a log that is off or filtered
        runBy: tests/e2e/mysql/servers_long_test.ts
    the log was purged before it was read:
      - file: tests/e2e/mysql/changes_steps.ts
        name: the position moves on while the tables are quiet; a purged change blocks
        runBy: tests/e2e/mysql/servers_long_test.ts
    a restored server, a replica that is behind, another server without GTIDs:
      - file: tests/e2e/mysql/changes_steps.ts
        name: a log that was replaced blocks, also before the first change
        runBy: tests/e2e/mysql/servers_long_test.ts
      - file: tests/e2e/mysql/servers_long_test.ts
        name: changes continue on a replica that takes over
    the log was off or excluded the database, and the source noticed:
      - file: tests/e2e/mysql/mirror_steps.ts
        name: a log that is off or filtered
        runBy: tests/e2e/mysql/servers_long_test.ts
    "`binlog_do_db` or `binlog_ignore_db` excludes other databases":
      - file: tests/e2e/mysql/mirror_steps.ts
        name: a log that is off or filtered
        runBy: tests/e2e/mysql/servers_long_test.ts
    a replica without `log_slave_updates`:
      - file: tests/e2e/mysql/unlogged_long_test.ts
        name: a replica without log_slave_updates blocks, unless it is writable and that is accepted
    a session logs statements, or parts of rows or of JSON values:
      - file: tests/e2e/mysql/changes_steps.ts
        name: an event that cannot be decoded blocks the source before it
        runBy: tests/e2e/mysql/servers_long_test.ts
      - file: tests/e2e/mysql/mirror_steps.ts
        name: a mirror reads a table again in place of an event that it cannot decode
        runBy: tests/e2e/mysql/servers_long_test.ts
    a foreign key with `cascade` or `set null`, before MySQL 9.6 and on MariaDB:
      - file: tests/e2e/mysql/mirror_steps.ts
        name: a foreign key with set null arrives, at the latest with verify
        runBy: tests/e2e/mysql/servers_long_test.ts
      - file: tests/e2e/mysql/mirror_steps.ts
        name: cascades that the log lacks block, and verify repairs accepted ones
        runBy: tests/e2e/mysql/servers_long_test.ts
    an XA transaction:
      - file: tests/e2e/mysql/changes_steps.ts
        name: an XA transaction arrives with its commit, also after a restart
        runBy: tests/e2e/mysql/servers_long_test.ts
    one that was prepared before the first start or a failover, in any database:
      - file: tests/e2e/mysql/servers_long_test.ts
        name: changes continue on a replica that takes over
      - file: tests/e2e/mysql/changes_steps.ts
        name: an XA transaction arrives with its commit, also after a restart
        runBy: tests/e2e/mysql/servers_long_test.ts
      - file: tests/e2e/mysql/mirror_steps.ts
        name: an XA transaction that was prepared before the start
        runBy: tests/e2e/mysql/servers_long_test.ts

docs/kafka.md:
  Writing:
    lacks a field:
      - file: lib/formats/schemas/schemas_test.ts
        name: Avro fills in defaults, follows references, and reads lax schemas
      - file: lib/formats/schemas/schemas_test.ts
        name: an extended Avro schema takes the new value and the old ones
    has a field that the schema lacks:
      - file: lib/connectors/kafka/registry_test.ts
        name: a sink asks for a newer schema before it refuses a record
    has a value that the type would change:
      - file: lib/formats/schemas/schemas_test.ts
        name: a value that an Avro type would change is refused with its field
      - file: lib/formats/schemas/schemas_test.ts
        name: a value that a Protobuf type would change is refused with its field
      - file: lib/connectors/kafka/registry/schema_version_test.ts
        name: a float refuses any other number that it would change
    has a quotient or a `double` field for a float:
      - file: lib/connectors/kafka/registry/schema_version_test.ts
        name: a float takes a quotient and a double as the nearest float
      - file: lib/connectors/kafka/widening_test.ts
        name: a schema of the user rounds only a double
    has a value for a union:
      - file: lib/formats/schemas/schemas_test.ts
        name: Avro values are exact in both directions
    violates a `format` of JSON Schema:
      - file: lib/formats/schemas/lenient_values_test.ts
        name: a value that violates a format of JSON Schema is written
    is an update that lacks a column of its table:
      - file: lib/connectors/kafka/registry_test.ts
        name: an update is not written with null for a value that it lacks
    a new field, a larger integer, a fraction for an integer:
      - file: lib/connectors/kafka/widening_test.ts
        name: a derived schema widens, or refuses the record
      - file: lib/formats/schemas/schemas_test.ts
        name: an extended Avro schema takes the new value and the old ones
    a decimal with more digits before the point:
      - file: lib/connectors/kafka/widening_test.ts
        name: a derived schema widens, or refuses the record
    a double for a float:
      - file: lib/connectors/kafka/widening_test.ts
        name: a derived schema widens, or refuses the record
      - file: lib/connectors/kafka/widening_test.ts
        name: a subject that allows no double refuses only the records that need one
    more digits after the point of a decimal, or a finer time:
      - file: lib/connectors/kafka/widening_test.ts
        name: a derived schema widens, or refuses the record
    more digits than a double has:
      - file: lib/connectors/kafka/widening_test.ts
        name: a derived schema widens, or refuses the record

  Errors:
    The registry forbids the subject `TOPIC-key`:
      - file: lib/connectors/kafka/registry_test.ts
        name: a key subject that is forbidden names the option keys
    The registry is unreachable, or refuses the login or a schema:
      - file: lib/connectors/kafka/registry_test.ts
        name: a message is at fault only if the registry is not
      - file: lib/connectors/kafka/registry_test.ts
        name: a registry is reached with its CA and credentials
      - file: lib/connectors/kafka/registry_test.ts
        name: a sink registers one schema for the records that can fit, if the registry lets it
    A message lacks the registry's header, or does not fit its schema:
      - file: lib/connectors/kafka/registry_test.ts
        name: a message is at fault only if the registry is not
      - file: lib/connectors/kafka/registry_steps_test.ts
        name: Avro with derived schemas passes through a real registry
        runBy: lib/connectors/kafka/kafka_long_test.ts
    A message names a schema that the registry lacks:
      - file: lib/connectors/kafka/missing_schema_test.ts
        name: a message with an unknown schema is refused after 30 seconds
    The same, and the registry has no subject of the topic either:
      - file: lib/connectors/kafka/registry_test.ts
        name: a message is at fault only if the registry is not
    The sink's subject does not exist:
      - file: lib/connectors/kafka/registry_test.ts
        name: a sink asks for a newer schema before it refuses a record
