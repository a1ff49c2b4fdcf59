import type { RunPart, Slice } from "./record_log.ts";
import { type RecordRun, STATUS } from "./record_run.ts";

/** Identifies one of the records that a source record has become. */
export type Part = {
  /** The idempotency key, to which `split` adds the position of the item. */
  readonly id: string;
  /** A hash of the content. */
  readonly digest: string;
};

/** A request of a sink whose outcome is unknown. */
export type OpenRequest = {
  /** Its idempotency key. */
  readonly key: string;
  /** The number of its records, in all partitions. */
  readonly size: number;
};

/** The answer of a stage about records that still wait for another stage, or for their other parts. */
export type Receipt = {
  /** `StagePlan.key`. */
  readonly stage: string;
  /** `StagePlan.input` at that time. */
  readonly input: string;
  /** The source records, ascending: indexes in their batch, or in their run. */
  readonly indexes: readonly number[];
  /**
   * The receipt covers all `count` records that each source record has become at the stage, or one part.
   * Which outputs of a split record reach the stage can change with its input. While `StagePlan.partsVersion`
   * is `version`, the id alone identifies a part.
   */
  readonly covers:
    | { readonly count: number; readonly isSplit: boolean }
    | Part & { readonly version: string | undefined };
  /** Without a refusal or request, the stage is a sink that has written the records. */
  readonly refusal?: { readonly error: string; readonly attempts: number } | undefined;
  /** The sink has not answered, and may have the records from this request. */
  readonly request?: OpenRequest | undefined;
  /** The sink holds the records for an object. */
  readonly hold?: { readonly state: "pending" | "failing" | "written" | "lost" } | undefined;
  /** The records have overtaken one that is retried, and have to follow it again. */
  readonly isEarly?: true | undefined;
};

export type RunReceipt = { readonly pipelineId: string; readonly receipt: Receipt };

/** The receipts of records that are in no batch. They end with their run. */
export class Receipts {
  readonly #byRun = new WeakMap<RecordRun, RunReceipt[]>();

  of(run: RecordRun): readonly RunReceipt[] {
    return this.#byRun.get(run) ?? [];
  }

  add(run: RecordRun, entry: RunReceipt): void {
    const entries = this.#byRun.getOrInsert(run, []);
    entries.push(entry);
  }

  /** Keeps the receipts of a batch. */
  put({ pipelineId, parts }: Slice, receipts: readonly Receipt[]): void {
    let start = 0;
    for (const { run, from, to } of parts) {
      const end = start + to - from;
      for (const receipt of receipts) {
        const indexes = shift(receipt.indexes, start, end, from - start);
        if (indexes.length > 0) this.add(run, { pipelineId, receipt: { ...receipt, indexes } });
      }
      start = end;
    }
  }

  /** Removes the receipts of the records of a batch, and returns them with its indexes. */
  take({ pipelineId, parts }: Pick<Slice, "pipelineId" | "parts">): Receipt[] {
    const taken: Receipt[] = [];
    let start = 0;
    for (const { run, from, to } of parts) {
      const entries = this.#byRun.get(run);
      const rest = entries?.flatMap((entry) => {
        const { receipt } = entry;
        const indexes = shift(receipt.indexes, from, to, start - from);
        if (indexes.length === 0 || entry.pipelineId !== pipelineId) return [entry];
        taken.push({ ...receipt, indexes });
        const others = receipt.indexes.filter((index) => index < from || index >= to);
        return others.length === 0
          ? []
          : [{ pipelineId, receipt: { ...receipt, indexes: others } }];
      });
      if (rest !== undefined) this.#byRun.set(run, rest);
      start += to - from;
    }
    return taken;
  }

  /** The records of which a sink may have something: those with a receipt or with these statuses. */
  countWritten(pipelineId: string, { run, from, to }: RunPart, includesDead: boolean): number {
    const slot = run.slotOf(pipelineId);
    const [, delivered, , dead] = run.countStatuses(slot, from, to);
    const own = this.of(run).filter((it) => it.pipelineId === pipelineId);
    const waiting = findWritten(own.map(({ receipt }) => receipt)).values()
      .filter((index) => index >= from && index < to)
      .filter((index) => run.statusOf(index, slot) === STATUS.waiting);
    return delivered + (includesDead ? dead : 0) + waiting.toArray().length;
  }
}

/** The indexes of the records that a sink has written or holds, at least in part. */
export function findWritten(receipts: readonly Receipt[]): Set<number> {
  const written = receipts.filter(({ refusal, request, hold }) =>
    !refusal && !request && hold?.state !== "lost"
  );
  return new Set(written.flatMap(({ indexes }) => indexes));
}

/** Adds `offset` to the indexes from `from` up to and excluding `to`, and leaves out the others. */
function shift(indexes: readonly number[], from: number, to: number, offset: number): number[] {
  if ((indexes[0] as number) >= to || (indexes.at(-1) as number) < from) return [];
  return indexes.filter((index) => index >= from && index < to).map((index) => index + offset);
}
