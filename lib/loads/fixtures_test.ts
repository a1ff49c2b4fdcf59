import { systemClock } from "../base/system.ts";
import type { OpenSource } from "../engine/catalog/mod.ts";
import type { SourceRecord, SourceRecords } from "../model/record/mod.ts";
import { type DeclaredTables, NO_PLAN, type TablePlan } from "../steps/mod.ts";
import { FileInput } from "./files/file_input.ts";
import type { LoadParts } from "./parts.ts";
import { LoadReport } from "./report.ts";
import { TableInput } from "./tables/table_input.ts";

type Hooks = {
  /** Runs between the survey and the first row, and returns the plans of a sink. */
  readonly plan?: (input: DeclaredTables) => Promise<readonly TablePlan[]> | readonly TablePlan[];
  /** Gets each batch as the source has made it. Its records are then not collected. */
  readonly onRead?: (records: SourceRecords) => void;
  readonly onBatch?: (records: readonly SourceRecord[]) => unknown;
};

/** Reads what a source offers, as a job without a data directory does. Throws the first error, also that of one file. */
export function readOffer(
  source: OpenSource,
  { plan, onRead, onBatch }: Hooks = {},
): Promise<SourceRecord[]> {
  const { signal } = new AbortController();
  const stage = {
    id: "from",
    stageType: "source",
    builtin: "",
    config: new Map(),
    routingRules: [],
  };
  const stages = [stage, { ...stage, id: "to", stageType: "sink" }];
  const parts = {
    job: { signal, clock: systemClock, input: { kind: "sources" }, listener: { onError() {} } },
    source: {
      spec: { id: "orders", stages, edges: [{ fromStage: "from", toStage: "to" }] },
      stage,
      sinks: [],
      rules: {},
    },
    feed: {},
    journal: { progress: { base: 0n } },
    report: new LoadReport(),
  } as unknown as LoadParts;
  return source.use(async (step) => {
    await using cleanUp = new AsyncDisposableStack();
    const offer = await step.offer(signal, cleanUp);
    const input = offer.kind === "files" ? new FileInput(parts) : new TableInput(parts);
    const all: SourceRecord[] = [];
    try {
      for await (const group of input.survey(offer)) {
        const declared = group.declare(group.units);
        const tables = declared && await plan?.(declared) || [];
        await group.adopt([{ ...NO_PLAN, stageId: "to", tables }]);
        for await (const batch of group.units[0]!.read()) {
          onRead?.(batch.records);
          const records = onRead ? [] : [...source.redact(batch.records)];
          await onBatch?.(records);
          for (const record of records) all.push(record);
        }
      }
    } catch (error) {
      throw input.toError(error);
    }
    const [problem] = parts.report.errors.values();
    if (problem !== undefined) throw new Error(problem.text);
    return all;
  });
}
