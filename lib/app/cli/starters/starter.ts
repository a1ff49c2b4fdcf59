/** The pipeline that `quickstart` and `init` begin with. */
import { join } from "../../../base/paths/mod.ts";
import { CommandError } from "../errors.ts";

/** `folder` is where the node runs, relative to its working directory. */
const orders = (folder: string, schema: string) =>
  `# yaml-language-server: $schema=${schema}
# Generates sample orders, drops the cancelled ones, adds VAT, and writes them to a database.
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source:
    generate:
      rate: 2
      template:
        id: record.sequence_number
        net: record.sequence_number * 7 % 100
        status: 'record.sequence_number % 5 == 0 ? "cancelled" : "new"'
  steps:
    - filter: record.json.status != "cancelled"
    - set: { gross: "round(record.json.net * 1.19, 2)" }
  sinks:
    - sqlite: { path: ${join(folder, DATABASE)}, table: orders, key: [id], create: true }
    - stdout: {}
`;

export const DATABASE = "orders.db";
export const PIPELINES = "pipelines";

/**
 * Writes the pipeline to `dir` unless it is there: the user's changes stay. `folder` is `dir` as the
 * node sees it. Returns the path of the manifest, and whether it is new. Throws CommandError.
 */
export async function writeStarter(
  dir: string,
  folder: string,
): Promise<{ readonly path: string; readonly isNew: boolean }> {
  // Every command loads this file, and few need the built-in steps.
  const { formatManifestSchema, SCHEMA_FILE } = await import(
    "../../../api/operations/manifest_schema.ts"
  );
  const path = join(dir, PIPELINES, "orders.yaml");
  let hasFolder = false;
  try {
    await Deno.mkdir(join(dir, PIPELINES), { recursive: true });
    hasFolder = true;
    // Replaces that of another version, unless the folder has become read-only.
    await Deno.writeTextFile(join(dir, PIPELINES, SCHEMA_FILE), formatManifestSchema()).catch(
      () => {},
    );
    await Deno.writeTextFile(path, orders(folder, SCHEMA_FILE), { createNew: true });
    return { path, isNew: true };
  } catch (error) {
    if (hasFolder && error instanceof Deno.errors.AlreadyExists) return { path, isNew: false };
    throw new CommandError(`cannot write to ${dir}: ${(error as Error).message}`);
  }
}

export const TESTS = "tests";

const CASE: Readonly<Record<string, string>> = {
  "vat.jsonl": `{"id":1,"net":100,"status":"new"}
{"id":2,"net":50,"status":"cancelled"}
`,
  "vat.expected.json": `{
  "given": {
    "now": "2026-01-01T00:00:00Z"
  },
  "sinks": {
    "sink": [
      {"id":1,"net":100,"status":"new","gross":119.00}
    ],
    "sink-2": [
      {"id":1,"net":100,"status":"new","gross":119.00}
    ]
  },
  "filtered": {
    "filter": [
      {"id":2,"net":50,"status":"cancelled"}
    ]
  },
  "dead": {}
}
`,
};

/** Writes a test case of the pipeline unless it has a folder of cases. Returns the new files. */
export function writeStarterCase(dir: string): string[] {
  const folder = join(dir, TESTS, "orders");
  try {
    Deno.mkdirSync(join(dir, TESTS), { recursive: true });
    Deno.mkdirSync(folder);
    for (const [name, text] of Object.entries(CASE)) {
      Deno.writeTextFileSync(join(folder, name), text);
    }
    return Object.keys(CASE).map((name) => join(folder, name));
  } catch (error) {
    if (error instanceof Deno.errors.AlreadyExists) return [];
    throw new CommandError(`cannot write to ${dir}: ${(error as Error).message}`);
  }
}
