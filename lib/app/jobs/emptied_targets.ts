/** Notices an emptied target of a source that continues at a position, and so has no list of loads. */
import type { Sinks } from "../../loads/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { NO_SHAPE } from "../../model/record/mod.ts";
import { type DeclaredTables, PermanentError } from "../../steps/mod.ts";
import { listUnkeyedSinks } from "./unkeyed_sinks.ts";

const ANY_RECORDS: DeclaredTables = {
  tables: [{ metadata: new Map(), shape: NO_SHAPE, isTransformed: true }],
  asksForData: true,
};

/** Call it if earlier runs of the pipeline have delivered records. Throws PermanentError. */
export async function checkFilledTargets(all: Sinks): Promise<void> {
  const { spec } = all;
  const isRouted = spec.edges.some(({ condition }) => condition !== undefined) ||
    spec.stages.some(({ routingRules }) => routingRules.length > 0);
  const sinks = spec.stages.filter(({ stageType }) => stageType === "sink");
  // Otherwise a sink can have got none of the delivered records.
  if (isRouted && sinks.length > 1) return;
  for (const { id } of sinks.filter(keepsOneTarget)) {
    const { tables } = await all.use(id, (it, signal) => it.plan(ANY_RECORDS, signal));
    const empty = tables.find(({ action, hasData }) => action === "create" || hasData === false);
    if (empty === undefined) continue;
    throw new PermanentError(
      `${empty.name} is missing or empty, although earlier runs have delivered records; add ` +
        "--from-start to read everything again, or `loadChecks: none` to write only what is new",
    );
  }
}

/** Call it before a stream is read from its start again. Throws PermanentError. */
export async function checkEmptyTargets(all: Sinks): Promise<void> {
  for (const { id } of listUnkeyedSinks(all.spec).filter(keepsOneTarget)) {
    const { tables } = await all.use(id, (it, signal) => it.plan(ANY_RECORDS, signal));
    const filled = tables.find(({ hasData }) => hasData);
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
