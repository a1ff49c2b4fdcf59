/**
 * Loads test files into one runtime, and reports each test. `deno test` gives each file a runtime of its
 * own, which compiles every module again; in one runtime the unit tests take half the CPU time.
 *
 * Arguments: `--events=FILE [--only=NAME] TEST_FILE...`. Tests that have a result in the events are left out.
 */
import "../../lib/base/runtime/patch_http2.ts";
import { parseArgs } from "@std/cli";
import { resolve, toFileUrl } from "@std/path";
import * as fc from "fast-check";
import { findUnmetNeed } from "../../tests/support/needs/unmet_need.ts";
import { appendEvent, readResults, type TestId } from "./events.ts";

type Body = (t: Deno.TestContext) => void | Promise<void>;
type Definition = { readonly name: string; readonly fn: Body; readonly ignore?: boolean };
type Findings = { readonly errors: string[]; readonly unmetNeeds: string[] };

const flags = parseArgs(Deno.args, { string: ["events", "only"] });
const eventsPath = String(flags["events"]);
const register = Deno.test;

/** Takes the arguments of `Deno.test` and `t.step`. */
function toDefinition(first: string | Definition, fn?: Body): Definition {
  if (typeof first === "string" && typeof fn === "function") return { name: first, fn };
  if (typeof first === "object" && first.name && !first.ignore) return first;
  throw new Error("give a test a name and a function; to skip it, call needs()");
}

async function report(id: TestId, run: (findings: Findings) => Promise<void>): Promise<void> {
  const findings: Findings = { errors: [], unmetNeeds: [] };
  const startedAt = performance.now();
  appendEvent(eventsPath, { type: "start", ...id });
  try {
    await run(findings);
  } finally {
    const seconds = (performance.now() - startedAt) / 1_000;
    appendEvent(eventsPath, { type: "end", ...id, seconds, ...findings });
  }
}

/** Adds the errors of a body and of its steps to `findings`. */
function observe(
  body: Body,
  findings: Findings,
  label = "",
): (t: Deno.TestContext) => Promise<void> {
  return async (t) => {
    const step = (first: string | Definition, fn?: Body): Promise<boolean> => {
      const definition = toDefinition(first, fn);
      const stepLabel = `${label}step "${definition.name}": `;
      return t.step({ ...definition, fn: observe(definition.fn, findings, stepLabel) });
    };
    try {
      await body({ ...t, step } as Deno.TestContext);
    } catch (error) {
      const unmet = findUnmetNeed(error);
      if (unmet !== undefined) return void findings.unmetNeeds.push(unmet.need);
      findings.errors.push(label + Deno.inspect(error));
      throw error;
    }
  };
}

// A run must be repeatable, so other values are tried only on request.
fc.configureGlobal({ seed: Number(Deno.env.get("PROPERTY_SEED") ?? 1) });

// Without credentials, the client of S3 would ask the metadata service of a cloud.
Deno.env.set("AWS_EC2_METADATA_DISABLED", "true");

// Deno extends its module graph at each import of an unknown file, which is slower than building it once.
const imports = flags._.map((file) => `() => import("${toFileUrl(resolve(String(file)))}");`);
await import(`data:text/javascript,${encodeURIComponent(imports.join("\n"))}`)
  // The import of the file reports its error.
  .catch(() => {});

const earlierResults = readResults(eventsPath);
for (const file of flags._.map(String)) {
  const earlier = earlierResults.filter((result) => result.file === file);
  if (earlier.some(({ name, errors }) => name === undefined && errors.length > 0)) continue;
  const test = (first: string | Definition, fn?: Body): void => {
    const definition = toDefinition(first, fn);
    const { name } = definition;
    if ((flags["only"] ?? name) !== name || earlier.some((result) => result.name === name)) return;
    register({
      ...definition,
      fn: (t) => report({ file, name }, (findings) => observe(definition.fn, findings)(t)),
    });
  };
  Object.defineProperty(Deno, "test", { value: test });
  await report({ file }, async ({ errors }) => {
    await import(toFileUrl(resolve(file)).href).catch((error) => errors.push(Deno.inspect(error)));
  });
}
