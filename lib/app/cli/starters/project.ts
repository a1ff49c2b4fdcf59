/** Projects for steps of one's own, from the templates in config/templates/. */
import { join } from "@std/path";
import { PACKAGE_DIR } from "../../../base/mod.ts";
import { Buffer } from "node:buffer";
import { descriptorSetOf } from "../../../api/grpc/standard/descriptor_set.ts";
import { commandLine } from "../command_line.ts";
import type { STEP_KINDS } from "../command.ts";
import type { Language } from "../flags.ts";

export type StepKind = typeof STEP_KINDS[number];

type Tools = {
  readonly extension: string;
  /** Files that every project has, beside the runtime and the function. */
  readonly files: readonly string[];
  /** The commands that start the service. */
  readonly start: (file: string) => readonly string[];
};

const TOOLS: Readonly<Record<Language, Tools>> = {
  python: {
    extension: "py",
    files: ["requirements.txt"],
    start: (file) => [
      "python3 -m venv .venv && .venv/bin/pip install -r requirements.txt",
      `.venv/bin/python ${file}`,
    ],
  },
  typescript: {
    extension: "ts",
    files: ["deno.json"],
    start: (file) => [`npx -y deno@${Deno.version.deno} run -A ${file}`],
  },
};

const TEMPLATES = `${PACKAGE_DIR}/config/templates`;

const PROTO_FILES = [
  ...["registry.proto", "checkpoint.proto", "source.proto", "transform.proto", "sink.proto"],
];

export type Project = {
  readonly files: ReadonlyMap<string, string>;
  /** The commands to try, in order. */
  readonly commands: readonly string[];
};

export function createProject(kind: StepKind, name: string, language: Language): Project {
  const { extension, files, start } = TOOLS[language];
  const main = `${kind}.${extension}`;
  const read = (file: string) => Deno.readTextFileSync(join(TEMPLATES, language, file));
  const descriptors = Buffer.from(descriptorSetOf(PROTO_FILES)).toString("base64");
  return {
    files: new Map([
      [main, read(main).replace("{{name}}", name)],
      ["pipeline.yaml", pipeline(kind, name)],
      ...files.map((file): [string, string] => [file, read(file)]),
      [
        `conveyor.${extension}`,
        read(`conveyor.${extension}`).replace("{{descriptors}}", descriptors),
      ],
    ]),
    commands: start(main),
  };
}

/** Generates sample orders, or prints them, where the service does not. */
function pipeline(kind: StepKind, name: string): string {
  const service = `{ service: ${name} }`;
  const generate = `
    generate:
      rate: 1
      template: { id: record.sequence_number, net: record.sequence_number * 7 % 100 }`;
  return `# Apply it with: ${commandLine("apply -f pipeline.yaml")}
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: try-${name} }
spec:
  source: ${kind === "source" ? service : generate}
  steps: [${kind === "transform" ? service : ""}]
  sink: ${kind === "sink" ? service : "{ stdout: {} }"}
`.replaceAll(/ +$/gm, "");
}
