/** The commands of `COMMANDS` that help to write manifests. */
import type { CliCommand } from "../command.ts";

export const AUTHORING_COMMANDS: readonly CliCommand[] = [
  {
    name: "schema",
    summary: "Print the JSON Schema of manifests, for editors",
    description:
      `An editor with the YAML language server completes and checks a manifest that starts with:

  # yaml-language-server: $schema=manifest.schema.json`,
    arguments: [],
    flags: [],
    examples: [["Write it beside the manifests", "schema > pipelines/manifest.schema.json"]],
    load: () => import("../commands/pipelines/schema.ts"),
  },
  {
    name: "test",
    summary: "Send sample records through a pipeline without a server",
    description:
      "Runs the transforms of a manifest on the records of a file and shows each record after every step. " +
      "Services are called if they have an endpoint; sinks are not. Exits with 1 if a record fails.\n\n" +
      "With --expect or --cases it compares what each sink gets, what is filtered out and what becomes " +
      "a dead letter with the expected results, and exits with 1 if they differ.",
    arguments: [{ name: "PIPELINE", isRequired: false }],
    flags: ["file", "input", "expect", "cases", "update", "junit", "output"],
    requiredFlags: ["file"],
    examples: [
      ["Try a pipeline before it is applied", "test -f orders.yaml --input sample.jsonl"],
      ["Save the results", "test -f orders.yaml --input in.jsonl --expect out.json --update"],
      ["Run all cases in CI", "test -f pipelines --cases tests --junit report.xml"],
      [
        "Print the records that fail",
        "test -f orders.yaml --input sample.jsonl -o json | jq 'select(.result == \"dead\")'",
      ],
    ],
    topics: [["testing", "Samples, expected results and CI"]],
    load: () => import("../commands/pipelines/test_pipeline.ts"),
  },
];
