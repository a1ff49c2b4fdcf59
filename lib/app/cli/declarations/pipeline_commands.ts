/** The commands that inspect and change applied pipelines. */
import { type CliCommand, ID, PIPELINE, PIPELINE_OR_JOB } from "../command.ts";
import {
  examplesOf,
  keywordsOf,
  loadOperation,
  OPERATION_COMMANDS,
} from "../operation_commands.ts";
import { CALL, GET, REGISTER } from "./control_plane_commands.ts";
import { RUN_JOB } from "./run_job_command.ts";

export const PIPELINE_COMMANDS: readonly CliCommand[] = [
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
    load: () => import("../commands/pipelines/graph.ts"),
  },
  GET,
  CALL,
  REGISTER,
  {
    name: "describe",
    summary: "Show details of a pipeline or a job",
    arguments: [PIPELINE_OR_JOB, ID],
    flags: ["run", "output", "server"],
    examples: [
      ["Show stages, record counts and rejected assignments", "describe pipeline orders"],
      ["Print the definition and status as YAML", "describe pipeline orders -o yaml"],
      ["Show the tables and the log of a run", "describe job payments --run 12"],
      ["Print the manifest of a job", "describe job payments -o json | jq -r .manifest"],
    ],
    load: () => import("../commands/pipelines/describe.ts"),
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
    load: () => import("../commands/pipelines/explain.ts"),
  },
  RUN_JOB,
  ...OPERATION_COMMANDS,
  {
    name: "disable",
    summary: "Disable a pipeline",
    description: "A disabled pipeline accepts no records. Records that it has accepted are still " +
      "processed. With --drain the command waits for them, except on nodes that are down.",
    arguments: [PIPELINE, ID],
    flags: ["drain", "if-revision", "output", "server"],
    examples: [
      ["Stop accepting records", "disable pipeline orders"],
      [
        "Also wait for accepted records, before stopping services",
        "disable pipeline orders --drain",
      ],
    ],
    load: () => import("../commands/pipelines/disable.ts"),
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
    topics: [["mirror", "Mirroring a database"]],
    load: () => import("../commands/pipelines/verify.ts"),
  },
  {
    name: "cutover",
    summary: "Make the target of a mirror ready for the application",
    description:
      "Run it without a flag once the application has stopped writing. It waits for the last change, " +
      "verifies all rows, completes the schema, sets the sequences, and disables the pipeline. With exit " +
      "code 1 the mirror continues. The result names what the target lacks, such as routines and policies; " +
      "only --strict makes that a failure. Each form can be repeated.",
    arguments: [{ name: "PIPELINE", isRequired: true }],
    flags: [
      "plan",
      "prepare",
      "strict",
      "incremental",
      "keep-schema",
      "accept",
      "output",
      "server",
    ],
    examples: [
      ["Review what the target lacks", "cutover move --plan"],
      ["Build indexes and constraints while the application runs", "cutover move --prepare"],
      ["Finish the move, unless anything is missing", "cutover move --strict"],
      ["Note the rows that change from now on", "cutover move --prepare --incremental"],
      ["Finish it, and compare only those rows", "cutover move --strict --incremental"],
      ["Finish it, and leave the application's schema alone", "cutover move --keep-schema"],
      ["Finish it without the views", "cutover move --strict --accept 'view *'"],
    ],
    topics: [["move", "Moving a database to PostgreSQL"]],
    load: () => import("../commands/pipelines/cutover.ts"),
  },
  {
    name: "delete",
    summary: "Delete a pipeline, a job, the checkpoint of a service, or the offsets of a group",
    description:
      "A pipeline that is enabled, has queued records or comes from --pipelines requires --force.",
    arguments: [
      { name: "KIND", isRequired: true, choices: keywordsOf("delete") },
      ID,
    ],
    flags: ["force", "if-revision", "if-backlog", "if-created", "output", "server"],
    examples: examplesOf("delete"),
    load: () => loadOperation("delete"),
  },
];
