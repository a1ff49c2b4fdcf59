/** The commands that a new user runs first. */
import { type CliCommand, STEP_KINDS } from "../command.ts";

export const FIRST_COMMANDS: readonly CliCommand[] = [
  {
    name: "status",
    summary: "Show the status of the cluster",
    arguments: [],
    flags: ["status-check", "watch", "interval", "output", "server"],
    examples: [
      ["Show leader, health and nodes", "status"],
      ["Fail if there is a problem", "status --check"],
      ["Refresh every second", "status --watch --interval 1"],
      ["Print the id of the leader", "status -o json | jq .leader_id"],
    ],
    load: () => import("../commands/cluster/status.ts"),
  },
  {
    name: "init",
    summary: "Write a first pipeline into a folder",
    arguments: [{ name: "DIR", isRequired: false }],
    flags: [],
    examples: [["Begin in a new folder", "init shop"]],
    load: () => import("../commands/init.ts"),
  },
  {
    name: "new",
    summary: "Write a small service for a step of your own",
    description: "Creates DIR with a program that runs at once, and a pipeline that uses it. You " +
      "change one short file; the others connect it to a node. The service has the name of " +
      "the folder.",
    arguments: [
      { name: "KIND", isRequired: true, choices: STEP_KINDS },
      { name: "DIR", isRequired: true },
    ],
    flags: ["lang"],
    examples: [
      ["Change records in Python", "new transform vat"],
      ["Write records in TypeScript", "new sink warehouse --lang typescript"],
      ["Read records in Go", "new source orders --lang go"],
    ],
    topics: [["services", "Writing a service"]],
    load: () => import("../commands/new.ts"),
  },
  {
    name: "apply",
    summary: "Create or update pipelines and jobs from manifests",
    description: "Nothing is applied if any manifest has an error or is refused in a check. " +
      "Pipelines that are not in the manifests are not changed. If another client changes a " +
      "pipeline at the same time, its change is not overwritten.",
    arguments: [],
    flags: ["file", "dry-run", "if-version", "output", "server"],
    requiredFlags: ["file"],
    examples: [
      ["Apply all manifests in a directory and its subdirectories", "apply -f pipelines/"],
      ["Show the changes without applying them", "apply -f pipelines/ --dry-run"],
      ["Undo no change since version 3", "apply -f orders.yaml --if-version orders=3"],
      [
        "Apply two files, using any of three nodes",
        "apply -f orders.yaml -f sinks.yaml --server a:50051,b:50051,c:50051",
      ],
    ],
    topics: [
      ["pipelines", "Writing and editing manifests"],
      ["steps", "Sources, transforms and sinks"],
    ],
    load: () => import("../commands/pipelines/apply.ts"),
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
    load: () => import("../commands/pipelines/validate.ts"),
  },
];
