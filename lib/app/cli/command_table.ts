/** All subcommands. Argument parsing, help and shell completion use this table. */
import { AUTHORING_COMMANDS } from "./authoring_commands.ts";
import { type Argument, type CliCommand, PROGRAM } from "./command.ts";
import { JOB_COMMANDS } from "./job_commands.ts";
import { PEEK } from "./peek_command.ts";
import { CALL, GET } from "./control_plane_commands.ts";
import { examplesOf, keywordsOf, OPERATION_COMMANDS } from "./operation_commands.ts";

export const STEP_KINDS = ["transform", "sink", "source"] as const;
const DEAD_LETTER_ACTIONS = ["list", "show", "export", "replay", "discard"] as const;
export const SHELLS = ["bash", "zsh", "fish"] as const;

const PIPELINE: Argument = { name: "pipeline", isRequired: true, choices: ["pipeline"] };
const ID: Argument = { name: "ID", isRequired: true };

export const COMMANDS: readonly CliCommand[] = [
  {
    name: "status",
    summary: "Show the status of the cluster",
    arguments: [],
    flags: ["watch", "interval", "output", "server"],
    examples: [
      ["Show leader, health and nodes", "status"],
      ["Refresh every second", "status --watch --interval 1"],
      ["Print the id of the leader", "status -o json | jq .leader_id"],
    ],
    load: () => import("./commands/cluster/status.ts"),
  },
  {
    name: "init",
    summary: "Write a first pipeline into a folder",
    arguments: [{ name: "DIR", isRequired: false }],
    flags: [],
    examples: [["Begin in a new folder", "init shop"]],
    load: () => import("./commands/init.ts"),
  },
  {
    name: "new",
    summary: "Write a small service for a step of your own",
    description: "Creates DIR with a program that runs at once, and a pipeline that uses it. You " +
      "change one short file; the other connects it to a node. The service has the name of " +
      "the folder.",
    arguments: [
      { name: "KIND", isRequired: true, choices: STEP_KINDS },
      { name: "DIR", isRequired: true },
    ],
    flags: ["lang"],
    examples: [
      ["Change records in Python", "new transform vat"],
      ["Write records in TypeScript", "new sink warehouse --lang typescript"],
    ],
    load: () => import("./commands/new.ts"),
  },
  {
    name: "apply",
    summary: "Create or update pipelines from manifests",
    description: "Nothing is applied if any manifest has an error. Pipelines that are not in the " +
      "manifests are not changed. If another client changes a pipeline at the same time, its " +
      "change is not overwritten.",
    arguments: [],
    flags: ["file", "dry-run", "output", "server"],
    requiredFlags: ["file"],
    examples: [
      ["Apply all manifests in a directory and its subdirectories", "apply -f pipelines/"],
      ["Show the changes without applying them", "apply -f pipelines/ --dry-run"],
      [
        "Apply two files, using any of three nodes",
        "apply -f orders.yaml -f sinks.yaml --server a:50051,b:50051,c:50051",
      ],
    ],
    load: () => import("./commands/pipelines/apply.ts"),
  },
  {
    name: "validate",
    summary: "Validate manifests without a server",
    description: "Runs the same checks as the server, and reports all errors with file and line.",
    arguments: [],
    flags: ["file", "output"],
    requiredFlags: ["file"],
    examples: [
      ["Validate all manifests in a directory", "validate -f pipelines/"],
      ["Print the errors as JSON", "validate -f orders.yaml -o json"],
    ],
    load: () => import("./commands/pipelines/validate.ts"),
  },
  ...AUTHORING_COMMANDS,
  ...JOB_COMMANDS,
  {
    name: "graph",
    summary: "Draw pipelines as text, Graphviz or Mermaid",
    description: "Draws the pipelines of the server, or of manifests with --file. IDs select some.",
    arguments: [{ name: "ID", isRequired: false, isRepeated: true }],
    flags: ["file", "format", "server"],
    examples: [
      ["Draw all pipelines as text", "graph"],
      ["Create an SVG file of one pipeline", "graph orders --format dot | dot -Tsvg > orders.svg"],
      ["Draw manifests for a Markdown page", "graph -f pipelines/ --format mermaid"],
    ],
    load: () => import("./commands/pipelines/graph.ts"),
  },
  GET,
  CALL,
  {
    name: "describe",
    summary: "Show details of a pipeline",
    arguments: [PIPELINE, ID],
    flags: ["output", "server"],
    examples: [
      ["Show stages, record counts and rejected assignments", "describe pipeline orders"],
      ["Print the definition and status as YAML", "describe pipeline orders -o yaml"],
    ],
    load: () => import("./commands/pipelines/describe.ts"),
  },
  {
    name: "explain",
    summary: "Explain where sidecars send the records of a stage",
    description: "Without SIDECAR, all sidecars that host a service of the pipeline are listed.",
    arguments: [
      { name: "PIPELINE", isRequired: true },
      { name: "STAGE", isRequired: true },
      { name: "SIDECAR", isRequired: false },
    ],
    flags: ["output", "server"],
    examples: [
      ["Show the target of every sidecar for the stage mask", "explain orders mask"],
      ["Show the target of one sidecar", "explain orders mask sidecar-3"],
      [
        "List sidecars without a target",
        "explain orders mask -o json | jq '.sidecars[] | select(.target == null)'",
      ],
    ],
    load: () => import("./commands/pipelines/explain.ts"),
  },
  ...OPERATION_COMMANDS,
  {
    name: "disable",
    summary: "Disable a pipeline",
    description: "A disabled pipeline accepts no records. Records that it has accepted are still " +
      "processed. With --drain the command waits for them, except on nodes that are down.",
    arguments: [PIPELINE, ID],
    flags: ["drain", "output", "server"],
    examples: [
      ["Stop accepting records", "disable pipeline orders"],
      [
        "Also wait for accepted records, before stopping services",
        "disable pipeline orders --drain",
      ],
    ],
    load: () => import("./commands/pipelines/disable.ts"),
  },
  {
    name: "verify",
    summary: "Compare the tables of a mirror with their source",
    description:
      "Changes flow meanwhile. Exits with 1 if a row differs or a table cannot be compared.",
    arguments: [{ name: "PIPELINE", isRequired: true }, { name: "TABLE", isRequired: false }],
    flags: ["repair", "output", "server"],
    examples: [
      ["Print the keys of the rows that differ", "verify mirror"],
      ["Repair those of one table", "verify mirror orders --repair"],
    ],
    load: () => import("./commands/pipelines/verify.ts"),
  },
  {
    name: "cutover",
    summary: "Make the target of a mirror ready for the application",
    description:
      "Run it without a flag once the application has stopped writing. It waits for the last change, " +
      "verifies all rows, completes the schema, sets the sequences, and disables the pipeline. Exits with 0 " +
      "if the application can start; otherwise the mirror continues. Each form can be repeated.",
    arguments: [{ name: "PIPELINE", isRequired: true }],
    flags: ["plan", "prepare", "output", "server"],
    examples: [
      ["Review what the target lacks", "cutover move --plan"],
      ["Build indexes and constraints while the application runs", "cutover move --prepare"],
      ["Finish the move", "cutover move"],
    ],
    load: () => import("./commands/pipelines/cutover.ts"),
  },
  {
    name: "delete",
    summary: "Delete a pipeline, the checkpoint of a service, or the offsets of a group",
    description: "A pipeline that is enabled or has queued records requires --force.",
    arguments: [
      { name: "KIND", isRequired: true, choices: ["pipeline", ...keywordsOf("delete")] },
      ID,
    ],
    flags: ["force", "output", "server"],
    examples: [
      ["Delete a disabled pipeline", "delete pipeline orders"],
      [
        "Delete an enabled pipeline; its waiting records become dead letters",
        "delete pipeline orders --force",
      ],
      ...examplesOf("delete"),
    ],
    load: () => import("./commands/pipelines/delete.ts"),
  },
  {
    name: "offsets",
    summary: "Reset or delete the offsets of a source",
    description: `Actions:
  reset   continue after another record: all partitions go back, one can also go forward
  delete  forget offsets and watermarks of a source that does not exist any more

A source resumes after the new offset when it starts again; built-in sources do so at once. Going forward skips records.`,
    arguments: [
      { name: "ACTION", isRequired: true, choices: ["reset", "delete"] },
      { name: "SOURCE", isRequired: true },
    ],
    flags: ["to", "partition", "output", "server"],
    examples: [
      ["Process all records of a source again", "offsets reset shop --to 0"],
      ["Skip the records of a partition up to 5000", "offsets reset shop --to 5000 --partition 3"],
      ["Forget a source", "offsets delete shop"],
    ],
    load: () => import("./commands/records/offsets.ts"),
  },
  {
    name: "tap",
    summary: "Show records while they pass through a pipeline",
    description:
      "Prints a sample of the records of all nodes, before and after each transform and sink, or " +
      "those of one STAGE. Delivery does not wait for it.",
    arguments: [
      { name: "PIPELINE", isRequired: true },
      { name: "STAGE", isRequired: false },
    ],
    flags: ["where", "limit", "output", "server"],
    examples: [
      ["Follow records through a pipeline", "tap orders"],
      ["Follow those of one customer", "tap orders --where record.json.customer==17"],
      ["Show what a transform makes of records", "tap orders mask"],
      ["Print one record as JSON", "tap orders mask --limit 1 -o json"],
    ],
    load: () => import("./commands/records/tap.ts"),
  },
  PEEK,
  {
    name: "dead",
    summary: "Show, replay or discard dead letters",
    description: `Dead letters are records that failed for good.

Actions:
  list     list dead letters with the reason and the payload
  show     show one dead letter with its whole payload
  export   print dead letters as JSON lines
  replay   deliver dead letters again, and wait for the result; Ctrl-C leaves the rest as it is
  discard  delete dead letters

Without an ID, all dead letters of the stage or pipeline are selected. list prints each ID as SOURCE/PARTITION/SEQUENCE, with a suffix if records share that. An ID that names several records is refused.

replay exits with 1 if records fail again. It needs --force for records that no longer fit an edited pipeline. With --from, PIPELINE can be left out.`,
    arguments: [
      { name: "ACTION", isRequired: true, choices: DEAD_LETTER_ACTIONS },
      { name: "PIPELINE", isRequired: false },
      { name: "STAGE", isRequired: false },
      { name: "ID", isRequired: false, isRepeated: true },
    ],
    flags: ["from", "where", "reason", "force", "committed", "output", "server"],
    examples: [
      ["List the dead letters of a pipeline", "dead list orders"],
      ["Find those of one customer", "dead list orders --where record.json.customer==17"],
      ["Show the payload of one", "dead show orders shop/0/17"],
      ["Replay all dead letters of a stage", "dead replay orders warehouse"],
      ["Replay one", "dead replay orders shop/0/17"],
      ["Save them, to correct payloads in an editor", "dead export orders > dead.jsonl"],
      ["Replay them with the payloads of the file", "dead replay orders --from dead.jsonl"],
      ["Delete all dead letters of a pipeline", "dead discard orders"],
    ],
    load: () => import("./commands/records/dead.ts"),
  },
  {
    name: "cluster",
    summary: "Add or remove nodes, or transfer leadership",
    description: `Actions:
  add       add a node: it votes once it has started and caught up
  remove    remove a node, also one that is gone for good; its id is never used again
  transfer  transfer leadership to a node, or to any other one

A node hands over its records before it is removed. One that does not respond is removed if other nodes have copies of its records and dead letters. Otherwise --force removes it, and what only it has is lost. A change that would stop the cluster is refused.`,
    arguments: [
      { name: "ACTION", isRequired: true, choices: ["add", "remove", "transfer"] },
      { name: "ID", isRequired: false },
      { name: "ADDRESS", isRequired: false },
    ],
    flags: ["force", "output", "server"],
    examples: [
      ["Add a node by its Raft address", "cluster add 4 10.0.0.4:50052"],
      ["Remove a node", "cluster remove 1"],
      ["Remove a lost node whose records have no copies", "cluster remove 1 --force"],
      ["Before maintenance of the leader", "cluster transfer"],
    ],
    load: () => import("./commands/cluster/cluster.ts"),
  },
  {
    name: "token",
    summary: "Create, list or revoke tokens",
    description: `A token gives a role to clients of a cluster with authentication.

Actions:
  create  print a new token; it cannot be shown again
  list    show names, roles and expiry of all tokens
  revoke  end the access of a token

viewer reads; operator also applies, enables, disables and replays; admin may do everything. Services have the roles source, worker and sidecar.`,
    arguments: [
      { name: "ACTION", isRequired: true, choices: ["create", "list", "revoke"] },
      { name: "NAME", isRequired: false },
    ],
    flags: ["role", "only", "expires", "certificate", "output", "server"],
    examples: [
      ["Create a token for a month", "token create ci --role operator --expires 30d"],
      ["Limit a token to some sources", "token create shop --role source --only 'orders*'"],
      ["Let a client certificate read", "token create grafana --role viewer --certificate"],
      ["Revoke a token", "token revoke ci"],
    ],
    load: () => import("./commands/access/token.ts"),
  },
  {
    name: "backup",
    summary: "Save the state of the cluster to a file, or verify such a file",
    description: `Actions:
  save    write the state to FILE, without interrupting the cluster
  verify  check that FILE is complete and show its content; needs no server

Records that wait for delivery are not part of a backup.`,
    arguments: [
      { name: "ACTION", isRequired: true, choices: ["save", "verify"] },
      { name: "FILE", isRequired: true },
    ],
    flags: ["output", "server"],
    examples: [
      ["Save the state", "backup save cluster.backup"],
      ["Verify a backup", "backup verify cluster.backup"],
    ],
    load: () => import("./commands/cluster/backup.ts"),
  },
  {
    name: "restore",
    summary: "Create a data directory from a backup or from a stopped node",
    description:
      "SOURCE is a backup, or the data directory of a stopped node, whose waiting records are kept. " +
      "The new data directory becomes the first node of a new cluster.",
    arguments: [{ name: "SOURCE", isRequired: true }],
    flags: ["data-dir", "output"],
    requiredFlags: ["data-dir"],
    examples: [
      ["Restore a backup", "restore cluster.backup --data-dir restored"],
      ["Restore a cluster that has lost most nodes", "restore data --data-dir restored"],
    ],
    load: () => import("./commands/cluster/restore.ts"),
  },
  {
    name: "refill",
    summary: "Let a node with damaged record files get its records back from the other nodes",
    description:
      "Moves the files records.* of a stopped node into a folder of its data directory. At its next " +
      "start, the node gets its waiting records and dead letters from their copies. A single node has " +
      "no copies, and needs --force.",
    arguments: [],
    flags: ["data-dir", "force", "output"],
    requiredFlags: ["data-dir"],
    examples: [["Refill a node that does not start", "refill --data-dir /var/lib/conveyor"]],
    load: () => import("./commands/cluster/refill.ts"),
  },
  {
    name: "certs",
    summary: "Create certificates for TLS",
    description:
      "Creates a CA in DIR, a certificate for each node and one for a client. If DIR has a " +
      "CA, it is used again: to renew certificates, and for further nodes and clients. Keep ca.key " +
      "secret; nodes and clients do not need it.",
    arguments: [
      { name: "ACTION", isRequired: true, choices: ["create"] },
      { name: "DIR", isRequired: true },
    ],
    flags: ["nodes", "client", "days"],
    examples: [
      [
        "Create certificates for three nodes",
        "certs create certs --nodes 10.0.0.1,10.0.0.2,10.0.0.3",
      ],
      ["Add a client certificate", "certs create certs --client ci"],
    ],
    load: () => import("./commands/access/certs.ts"),
  },
  {
    name: "doctor",
    summary: "Check the settings and data directory of a stopped node",
    description:
      "Verifies everything that a node verifies when it starts, and all stored records. " +
      "Works on a copy and does not change the data directory.",
    arguments: [],
    flags: ["config", "data-dir", "scratch", "output"],
    examples: [
      ["Check the node with the default settings", "doctor"],
      ["Check a restored data directory", "doctor --data-dir /mnt/restored"],
      ["Check a settings file before a rollout", "doctor --config router.yaml"],
    ],
    load: () => import("./commands/cluster/doctor.ts"),
  },
  {
    name: "health",
    summary: "Check whether nodes are serving",
    description:
      "Exits with 0 if all nodes are serving, even without a majority; /readyz checks that. " +
      "Suitable as a liveness check of containers without a shell.",
    arguments: [],
    flags: ["server"],
    examples: [
      ["Check the local node", "health"],
      ["Check another node", "health --server 10.0.0.1:9000"],
    ],
    load: () => import("./commands/cluster/health.ts"),
  },
  {
    name: "version",
    summary: "Show the version",
    arguments: [],
    flags: ["output"],
    examples: [["Show version and commit", "version"]],
    load: () => import("./commands/version.ts"),
  },
  {
    name: "completion",
    summary: "Generate a shell completion script",
    arguments: [{ name: "SHELL", isRequired: true, choices: SHELLS }],
    flags: [],
    examples: [
      ["Enable completion in the current bash", `source <(${PROGRAM} completion bash)`],
      [
        "Install completion for zsh",
        `${PROGRAM} completion zsh > "\${fpath[1]}/_${PROGRAM}"`,
      ],
      [
        "Install completion for fish",
        `${PROGRAM} completion fish > ~/.config/fish/completions/${PROGRAM}.fish`,
      ],
    ],
    load: () => import("./commands/completion.ts"),
  },
];

export function findCommand(name: string): CliCommand | undefined {
  return COMMANDS.find((command) => command.name === name);
}
