import type { CodeDeclaration } from "./effect.ts";

/** The problems that follow from the state of nodes and pipelines. A released code is never renamed or removed. */
export const CLUSTER_CODES = {
  records_lost: {
    effect: "loss",
    meaning: "A node was removed by force, and may have had the only copy of some records.",
    remedy: 'send the records again, or accept the loss; see "help troubleshooting lost-records"',
    quotesNoRecord: true,
  },
  move_repeated: {
    effect: "repeat",
    meaning: "A partition moved, or its worker stopped, before all its records were finished.",
    remedy: "look for repeats in sinks without a key",
    quotesNoRecord: true,
  },
  stage_blocked: {
    effect: "stalled",
    meaning: "A stage cannot read or deliver records. They wait, and the stage keeps trying.",
    remedy: "correct the cause; the stage then continues by itself",
  },
  stage_halted: {
    effect: "stalled",
    meaning: "A stage has paused a partition, or itself, after too many dead letters in a row.",
    remedy: 'correct the cause, then run "resume pipeline PIPELINE"',
    quotesNoRecord: true,
  },
  dead_letters: {
    effect: "stalled",
    meaning: "Records have failed for good, and are kept as dead letters.",
    remedy: "correct the cause, then replay or discard them",
    quotesNoRecord: true,
  },
  records_failing: {
    effect: "stalled",
    meaning: "Records fail in a stage, and go to the pipeline's `dlq` instead of its sinks.",
    remedy: 'correct the cause that "describe pipeline PIPELINE" shows, then send them again',
    quotesNoRecord: true,
  },
  pipeline_silent: {
    effect: "stalled",
    meaning: "A pipeline has had no record for longer than its `alerts.silence`.",
    remedy: "check the system that sends or writes the input",
    quotesNoRecord: true,
  },
  pipeline_behind: {
    effect: "stalled",
    meaning: "The oldest unfinished record of a pipeline is older than its `alerts.lag`.",
    remedy: 'speed up the stage at which records wait; "describe pipeline PIPELINE" shows it',
    quotesNoRecord: true,
  },
  records_held: {
    effect: "stalled",
    meaning: "A pipeline waits for an absent node, which may have its records or is its `node`.",
    remedy: 'start the node, or replace it; see "help cluster-guide replacing-a-lost-node"',
    quotesNoRecord: true,
  },
  pipeline_without_node: {
    effect: "stalled",
    meaning: "The `node` of a pipeline was removed from the cluster.",
    remedy: 'set "node" to another one',
    quotesNoRecord: true,
  },
  records_on_one_disk: {
    effect: "stalled",
    meaning: "Waiting records or dead letters have no copy. They are lost if their disk fails.",
    remedy: 'start the absent nodes, or set "node" in a pipeline with files',
    quotesNoRecord: true,
  },
  no_majority: {
    effect: "stalled",
    meaning: "A node knows no leader, since it cannot reach a majority of the voters.",
    remedy:
      'start the other voters or repair their network; if they are lost, see "help backup-guide"',
    quotesNoRecord: true,
  },
  upgrade_incomplete: {
    effect: "stalled",
    meaning: "A node does no work, since its cluster still has a node older than 0.8.0.",
    remedy: 'stop all nodes and start them with the new version; see "help upgrading"',
    quotesNoRecord: true,
  },
  node_absent: {
    effect: "stalled",
    meaning: "A node does not respond, so its own problems are unknown.",
    remedy: 'start the node, or replace it; see "help cluster-guide replacing-a-lost-node"',
    quotesNoRecord: true,
  },
  two_voters: {
    effect: "stalled",
    meaning: "A removal has left two voters. The cluster stops if one of them fails.",
    remedy: 'add a third voter; see "help cluster-guide replacing-a-lost-node"',
    quotesNoRecord: true,
  },
  node_crashing: {
    effect: "stalled",
    meaning: "A node has crashed several times in a row, and waits before it takes work again.",
    remedy: "check its log and its memory limit",
    quotesNoRecord: true,
  },
  pipeline_too_large: {
    effect: "stalled",
    meaning: "A node has run out of memory with only this pipeline, and does not run it any more.",
    remedy:
      "raise the node's memory limit, or make the input smaller and then disable and enable the pipeline",
    quotesNoRecord: true,
  },
  certificate_invalid: {
    effect: "stalled",
    meaning: "Clients or other nodes refuse the certificate of a node.",
    remedy: "issue a new certificate; the node reloads its files",
    quotesNoRecord: true,
  },
  certificate_expiring: {
    effect: "stalled",
    meaning: "A certificate of a node expires within a week, has expired, or is not valid yet.",
    remedy: "renew the certificate; the node reloads its files",
    quotesNoRecord: true,
  },
  state_nearly_full: {
    effect: "stalled",
    meaning: "The replicated state is near `limits.max_state_bytes`, where new names are refused.",
    remedy: "delete what is unused, or raise the limit",
    quotesNoRecord: true,
  },
  disk_nearly_full: {
    effect: "stalled",
    meaning: "The disk with the data directory of a node has little or no room for records.",
    remedy: "free space on that disk or enlarge it, and let blocked pipelines deliver",
    quotesNoRecord: true,
  },
  manifest_not_applied: {
    effect: "stalled",
    meaning:
      "A node cannot apply a file of its `--pipelines`. The pipelines of that file stay as they were.",
    remedy: "correct the file; the log of the node has the error",
    quotesNoRecord: true,
  },
  alerts_failing: {
    effect: "stalled",
    meaning:
      "A request to `alerts.url` or `alerts.heartbeat_url` has failed, or the receiver has refused a message. The node keeps trying.",
    remedy: "check the settings in alerts, and the receiver",
    quotesNoRecord: true,
  },
  alerts_not_set: {
    effect: "stalled",
    meaning: "Only some voters have `alerts.url`. While another one leads, no alert is sent.",
    remedy: "give all voters the same settings for alerts",
    quotesNoRecord: true,
  },
  pipeline_paused: {
    effect: "advice",
    meaning: "An operator has paused a pipeline or some of its stages.",
    remedy: 'run "resume pipeline PIPELINE"',
  },
  node_unfit: {
    effect: "advice",
    meaning: "A node cannot run a pipeline, so other nodes get its partitions.",
    remedy: "give the node the same secrets and network access as the others",
  },
  open_access: {
    effect: "advice",
    meaning: "A port of a node is open to everyone who can reach it, or is not encrypted.",
    remedy: 'see "help security"',
  },
  clocks_differ: {
    effect: "advice",
    meaning: "The clocks of nodes differ, or did when a token was created.",
    remedy: "synchronize the clocks",
  },
} as const satisfies Record<string, CodeDeclaration>;
