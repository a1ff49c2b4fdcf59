/** The commands that administer a cluster and its nodes. */
import type { CliCommand } from "../command.ts";

export const CLUSTER_COMMANDS: readonly CliCommand[] = [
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
    topics: [
      ["control-plane", "Starting a first cluster"],
      ["operations", "Running nodes on several machines"],
      ["cluster-guide", "Adding, removing and replacing nodes"],
    ],
    load: () => import("../commands/cluster/cluster.ts"),
  },
  {
    name: "token",
    summary: "Create, list or revoke tokens",
    description: `A token gives a role to clients of a cluster with authentication.

Actions:
  create  print a new token; it cannot be shown again
  list    show names, roles and expiry of all tokens
  revoke  end the access of a token

viewer reads all but payloads; operator also reads those, applies, enables, disables and replays; admin may do everything. Services have the roles source, worker and sidecar.`,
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
    topics: [["security tokens-and-roles", "Tokens and roles"]],
    load: () => import("../commands/access/token.ts"),
  },
  {
    name: "backup",
    summary: "Save the state of the cluster to a file, or verify such a file",
    description: `Actions:
  save    write the state to FILE, without interrupting the cluster
  verify  check that FILE is complete and show its content; needs no server

FILE can be - for standard output or input. Records that wait for delivery are not part of a backup.`,
    arguments: [
      { name: "ACTION", isRequired: true, choices: ["save", "verify"] },
      { name: "FILE", isRequired: true },
    ],
    flags: ["output", "server"],
    examples: [
      ["Save the state", "backup save cluster.backup"],
      ["Verify a backup", "backup verify cluster.backup"],
    ],
    topics: [["backup-guide", "Backup and restore"]],
    load: () => import("../commands/cluster/backup.ts"),
  },
  {
    name: "restore",
    summary: "Create a data directory from a backup or from a stopped node",
    description:
      "SOURCE is a backup, - for one on standard input, or the data directory of a stopped node, whose waiting records are kept. " +
      "The new data directory becomes the first node of a new cluster.",
    arguments: [{ name: "SOURCE", isRequired: true }],
    flags: ["data-dir", "output"],
    requiredFlags: ["data-dir"],
    examples: [
      ["Restore a backup", "restore cluster.backup --data-dir restored"],
      ["Restore a cluster that has lost most nodes", "restore data --data-dir restored"],
    ],
    topics: [["backup-guide", "Backup and restore"]],
    load: () => import("../commands/cluster/restore.ts"),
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
    examples: [["Refill a node that does not start", "refill --data-dir /var/lib/conveyor/node"]],
    load: () => import("../commands/cluster/refill.ts"),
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
    topics: [["security", "TLS, tokens and secrets"]],
    load: () => import("../commands/access/certs.ts"),
  },
  {
    name: "doctor",
    summary: "Check a stopped node, or the pipelines of a cluster before an upgrade",
    description:
      "Verifies everything that a node verifies when it starts, and all stored records. " +
      "Works on a copy and does not change the data directory. With --server, it lists the " +
      "pipelines of a running cluster that this version blocks. For that it reads their references " +
      "and connects to their servers, as a node does.",
    arguments: [],
    flags: ["config", "data-dir", "scratch", "server", "output"],
    flagHelp: { server: "Node of the cluster whose pipelines are checked" },
    examples: [
      ["Check the node with the default settings", "doctor"],
      ["Check a restored data directory", "doctor --data-dir /mnt/restored"],
      ["Check a settings file before a rollout", "doctor --config router.yaml"],
      ["List the pipelines that an upgrade will block", "doctor --server 127.0.0.1:50051"],
    ],
    load: () => import("../commands/cluster/doctor.ts"),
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
    load: () => import("../commands/cluster/health.ts"),
  },
];
