// What programs can rely on, as sorted lines, read from a running program. The gRPC interface is in
// tests/contract/wire_interface.json.

import type { Program } from "../../scripts/program.ts";
import { TestNode } from "../support/nodes.ts";
import { runIn } from "./release.ts";

/** Run on the data of `create.ts`, with `-o json`. A release that lacks one prints no JSON. */
const QUERIES = [
  ...["pipelines", "services", "sidecars", "groups", "offsets", "cluster"].map((kind) =>
    `get ${kind}`
  ),
  ...["status", "describe pipeline dead", "dead list dead", "token list", "get problems"],
];
const CHANGES = [
  "dead replay dead",
  "pause slow",
  "resume slow",
  "disable orders",
  "enable orders",
  "delete pipeline orders --force",
];

const JOB = `apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: job }
spec: { source: { generate: { count: 1 } }, sink: { file: job.jsonl } }
`;

/** The working directory of `program` has the data of a release. */
export async function readSurface(program: Program): Promise<string[]> {
  await Deno.writeTextFile(`${program.cwd}/job.yaml`, JOB);
  const [completion, help, ...offline] = await Promise.all([
    runIn(program, "completion", "fish"),
    runIn(program, "run", "--help"),
    readJsonOutput(program, "version"),
    readJsonOutput(program, "once", "--file=job.yaml"),
    readJsonOutput(program, "doctor", "--data-dir=data"),
    readCopyOutput(program),
  ]);
  const lines = [...commandsOf(completion.stdout), ...settingsOf(help.stdout), ...offline.flat()];
  const node = await TestNode.start({ dataDir: "data", program });
  try {
    const call = (command: string) => readJsonOutput(program, command, `--server=${node.address}`);
    lines.push(...(await Promise.all(QUERIES.map(call))).flat());
    lines.push(...await readHttp(`http://${(await node.process.event("serving")).http}`));
    for (const command of CHANGES) lines.push(...await call(command));
  } finally {
    await node.crash();
  }
  return [...new Set(lines)].sort();
}

async function readCopyOutput(program: Program): Promise<string[]> {
  await Deno.writeTextFile(`${program.cwd}/in.csv`, "id\n1\n");
  const loaded = await readJsonOutput(program, "copy in.csv shop.db");
  return [...loaded, ...await readJsonOutput(program, "copy shop.db lake.db --sync")];
}

function* commandsOf(fish: string): Generator<string> {
  for (const line of fish.split("\n")) {
    const [, command, rest = ""] =
      /-n (?:__fish_use_subcommand|'__fish_seen_subcommand_from (\S+)') (.*?)(?: -d .*)?$/.exec(
        line,
      ) ?? [];
    const [, long, short] = /^-l (\S+)(?: -s (\w))?/.exec(rest) ?? [];
    const prefix = long === undefined
      ? ["command", command]
      : ["flag", command ?? "run", `--${long}`];
    const values = /-a (?:'([^']*)'|(\S+))/.exec(rest)?.slice(1).join("").split(" ") ?? [];
    for (const value of values) yield [...prefix, value].filter(Boolean).join(" ");
    if (long !== undefined) yield prefix.join(" ");
    if (short !== undefined) yield `${prefix.join(" ")} -${short}`;
  }
}

function* settingsOf(help: string): Generator<string> {
  for (const [, key, value] of help.matchAll(/^ {2}(\w+\.\w+) +(\S+)/gm)) {
    yield `setting ${key} = ${value}`;
  }
}

async function readJsonOutput(
  program: Program,
  command: string,
  ...flags: string[]
): Promise<string[]> {
  const { code, stdout } = await runIn(program, ...command.split(" "), "-o", "json", ...flags);
  if (stdout === "") return [];
  return [
    `exit ${command}: ${code}`,
    ...[...new Set(fieldsOf(JSON.parse(stdout), ""))].map((field) => `json ${command}: ${field}`),
  ];
}

/** Paths of the values that are set, with their types. Numeric keys are data. */
function* fieldsOf(value: unknown, path: string): Generator<string> {
  if (value === null) return;
  if (typeof value !== "object") return yield `${path} ${typeof value}`;
  for (const [key, item] of Object.entries(value)) {
    const step = Array.isArray(value) ? "[]" : `.${/^\d+$/.test(key) ? "N" : key}`;
    yield* fieldsOf(item, path + step);
  }
}

async function readHttp(url: string): Promise<string[]> {
  const lines: string[] = [];
  const bodies = new Map<string, string>();
  for (const path of ["/livez", "/readyz", "/metrics", "/api/openapi.json"]) {
    const response = await fetch(url + path);
    const body = await response.text();
    if (!response.ok) continue;
    lines.push(`route GET ${path}`);
    bodies.set(path, body);
  }
  const metrics = bodies.get("/metrics") ?? "";
  for (const [, name, type] of metrics.matchAll(/^# TYPE (\S+) (\S+)/gm)) {
    lines.push(`metric ${name} ${type}`);
  }
  for (const [, name, labels = ""] of metrics.matchAll(/^(\w+)\{(.*)\}/gm)) {
    for (const [, label] of labels.matchAll(/(\w+)="/g)) lines.push(`label ${name} ${label}`);
  }
  const { paths = {} } = JSON.parse(bodies.get("/api/openapi.json") ?? "{}");
  for (const [path, methods] of Object.entries<Record<string, Operation>>(paths)) {
    for (const [method, operation] of Object.entries(methods)) {
      const route = `route ${method.toUpperCase()} ${path}`;
      lines.push(route, ...(operation.parameters ?? []).map(({ name }) => `${route} ?${name}`));
      for (const part of ["requestBody", "responses"] as const) {
        for (const field of propertiesOf(operation[part], "")) {
          lines.push(`${route} ${part} ${field}`);
        }
      }
    }
  }
  return lines;
}

type Operation = {
  readonly parameters?: readonly { readonly name: string }[];
  readonly requestBody?: unknown;
  readonly responses?: unknown;
};

/** Paths of all properties in the JSON schemas below `value`. */
function* propertiesOf(value: unknown, path: string): Generator<string> {
  if (typeof value !== "object" || value === null) return;
  for (const [key, item] of Object.entries(value)) {
    if (key !== "properties") yield* propertiesOf(item, path);
    else {
      for (const [name, schema] of Object.entries(item)) {
        yield `${path}.${name}`;
        yield* propertiesOf(schema, `${path}.${name}`);
      }
    }
  }
}
