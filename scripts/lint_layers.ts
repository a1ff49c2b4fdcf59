// Checks that imports follow the rules in layers/table/, that no files import each other in a cycle,
// that shared code names no step, and that the READMEs of lib/ show the current table. Prints
// `file:line: problem` and exits with 1 if there is any. `deno task layers` runs it; with --write it
// updates the READMEs.

import { fromFileUrl, join } from "@std/path";
import { filesBelow } from "./files.ts";
import { checkSource } from "./layers/check.ts";
import {
  type ConnectorRules,
  type Connectors,
  parseRules,
  RULES_FILE,
} from "./layers/connector_rules.ts";
import { findCycles } from "./layers/cycles.ts";
import { findDeclaredSteps } from "./layers/declared_steps.ts";
import { updateDocument } from "./layers/document.ts";
import { importedFiles, parseSource } from "./layers/imports.ts";
import { connectorOf } from "./layers/place.ts";
import { checkStepNames } from "./layers/step_names.ts";
import { TOP_FOLDERS } from "./layers/table/mod.ts";
import type { Violation } from "./layers/violation.ts";

const CHECKED = ["lib", "scripts", "tests"];

/** All violations below `root`. */
export function checkTree(root: string): Violation[] {
  const { connectors, violations } = readConnectors(root);
  const sources = CHECKED.flatMap((folder) => listFiles(root, folder))
    .filter((file) => /\.tsx?$/.test(file))
    .map((file) => parseSource(file, Deno.readTextFileSync(join(root, file))));
  const cycles = findCycles(new Map(sources.map((one) => [one.fileName, importedFiles(one)])));
  const library = sources.filter(({ fileName }) => fileName.startsWith("lib/"));
  const product = sources.filter(({ fileName }) =>
    /^(lib|scripts\/docs)\//.test(fileName) && !fileName.endsWith("_test.ts")
  );
  const steps = product.flatMap(findDeclaredSteps);
  return [
    ...violations,
    ...library.flatMap((source) => checkSource(source, connectors)),
    ...product.flatMap((source) => checkStepNames(source, steps)),
    ...cycles.map((cycle) => {
      return { file: cycle[0] ?? "", line: 1, problem: `import cycle: ${cycle.join(" → ")}` };
    }),
    ...findOutdated(root, connectors).map(({ file }) => {
      return { file, line: 1, problem: "layer table is outdated; run `deno task fix`" };
    }),
  ];
}

function readConnectors(root: string): { connectors: Connectors; violations: Violation[] } {
  const connectors = new Map<string, ConnectorRules>();
  const violations: Violation[] = [];
  for (const file of listFiles(root, "lib/connectors")) {
    const folder = connectorOf(file);
    if (folder === undefined || file !== `lib/${folder}/${RULES_FILE}`) continue;
    try {
      connectors.set(folder, parseRules(Deno.readTextFileSync(join(root, file))));
    } catch (error) {
      violations.push({ file, line: 1, problem: (error as Error).message });
    }
  }
  return { connectors, violations };
}

/** The READMEs whose table is outdated, each with its new text. */
function findOutdated(root: string, connectors: Connectors): { file: string; text: string }[] {
  return TOP_FOLDERS.flatMap((top) => {
    const file = `lib/${top}/README.md`;
    if (!exists(join(root, file))) return [];
    const document = Deno.readTextFileSync(join(root, file));
    const text = updateDocument(document, top, connectors);
    return text === document ? [] : [{ file, text }];
  });
}

function listFiles(root: string, folder: string): string[] {
  const path = join(root, folder);
  return exists(path) ? filesBelow(path, root) : [];
}

function exists(path: string): boolean {
  try {
    Deno.statSync(path);
    return true;
  } catch {
    return false;
  }
}

if (import.meta.main) {
  const write = Deno.args.includes("--write");
  const root = Deno.args.find((arg) => !arg.startsWith("--")) ??
    fromFileUrl(new URL("..", import.meta.url));
  if (write) {
    for (const { file, text } of findOutdated(root, readConnectors(root).connectors)) {
      Deno.writeTextFileSync(join(root, file), text);
    }
  } else {
    const violations = checkTree(root);
    for (const { file, line, problem } of violations) console.error(`${file}:${line}: ${problem}`);
    if (violations.length > 0) Deno.exit(1);
  }
}
