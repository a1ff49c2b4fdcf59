/** Notices an emptied target of a source that continues at a position, and so has no list of loads. */
import type { Sinks } from "../../loads/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { NO_SHAPE } from "../../model/record/mod.ts";
import { type DeclaredTables, PermanentError, type TablePlan } from "../../steps/mod.ts";
import { listUnkeyedSinks } from "./unkeyed_sinks.ts";

const ANY_RECORDS: DeclaredTables = {
  tables: [{ metadata: new Map(), shape: NO_SHAPE, isTransformed: true }],
  asksForData: true,
};

/** Call it if earlier runs of the pipeline have delivered records. Throws PermanentError. */
export async function checkFilledTargets(all: Sinks): Promise<void> {
  for (const sink of listCheckedSinks(all)) {
    const tables = await planTargets(all, sink);
    const empty = tables.find(({ action, hasData }) => action === "create" || hasData === false);
    if (empty === undefined) continue;
    throw new PermanentError({
      text:
        `${empty.name} is missing or empty, although earlier runs have delivered records; add ` +
        "--from-start to read everything again, or `loadChecks: none` to write only what is new",
      failureKind: "target_emptied",
    });
  }
}

/** Returns the sinks whose one target has got all delivered records. */
export function listCheckedSinks({ spec }: Sinks): Stage[] {
  const isRouted = spec.edges.some(({ condition }) => condition !== undefined) ||
    spec.stages.some(({ routingRules }) => routingRules.length > 0);
  const sinks = spec.stages.filter(({ stageType }) => stageType === "sink");
  return isRouted && sinks.length > 1 ? [] : sinks.filter(keepsOneTarget);
}

export async function planTargets(all: Sinks, { id }: Stage): Promise<readonly TablePlan[]> {
  return (await all.use(id, (it, signal) => it.plan(ANY_RECORDS, signal))).tables;
}

/** Call it before a stream is read from its start again. Throws PermanentError. */
export async function checkEmptyTargets(all: Sinks): Promise<void> {
  for (const sink of listUnkeyedSinks(all.spec).filter(keepsOneTarget)) {
    const filled = (await planTargets(all, sink)).find(({ hasData }) => hasData);
    if (filled === undefined) continue;
    throw new PermanentError(
      `${filled.name} has data, which --from-start would add again; empty it, or give the sink a key`,
    );
  }
}

function keepsOneTarget({ builtin, config }: Stage): boolean {
  return builtin !== "" && config.get("deletes") !== "true" &&
    config.values().every((it) => !it.includes("${"));
}
