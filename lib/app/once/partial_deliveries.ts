/**
 * Records that one sink has taken while another sink, or another part of them, is not finished. They wait in
 * the store as a whole, so the next run would give them to that sink again.
 */
import { hash } from "node:crypto";
import { join } from "@std/path";
import { FatalError } from "../../base/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import {
  DONE,
  type Hold,
  holdOf,
  type Step,
  type StepResult,
  StepUnavailableError,
} from "../../steps/mod.ts";
import { findStep, identitiesOf } from "../../engine/catalog/mod.ts";
import type { StepRecord } from "../../model/record/mod.ts";
import { decodeChecksummed, encodeChecksummed, saveFile } from "../../cluster/storage/mod.ts";
import { idOf, type Origin, originOf } from "./origin.ts";

const KIND = "partial deliveries";

/** `name` has the sink and the record. */
type Delivery = Origin & { readonly name: string; readonly hold?: Hold | undefined };
type Stored = [name: string, sourceId: string, partition: number, sequence: string];

export class PartialDeliveries {
  #deliveries: Delivery[];
  /** How often each delivery of earlier runs may still be skipped. */
  readonly #earlier = new Map<string, number>();

  private constructor(
    private readonly path: string,
    private readonly spec: PipelineSpec,
    stored: readonly Stored[],
  ) {
    this.#deliveries = stored.map(([name, sourceId, partition, sequence]) => {
      this.#earlier.set(name, (this.#earlier.get(name) ?? 0) + 1);
      return { name, sourceId, partition, sequence: BigInt(sequence), part: "" };
    });
  }

  static async open(
    dataDir: string,
    spec: PipelineSpec,
    warn: (text: string) => void,
  ): Promise<PartialDeliveries> {
    const path = pathOf(dataDir, spec.id);
    try {
      const stored = JSON.parse(await Deno.readTextFile(path));
      return new PartialDeliveries(path, spec, decodeChecksummed<Stored[]>(KIND, stored, path));
    } catch (error) {
      if (!(error instanceof Deno.errors.NotFound)) {
        warn(`${spec.id}: cannot read ${path}, so a sink can get waiting records a second time`);
      }
      return new PartialDeliveries(path, spec, []);
    }
  }

  static async remove(dataDir: string, pipelineId: string): Promise<void> {
    await removeFile(pathOf(dataDir, pipelineId));
  }

  /** The sink, which skips what it has taken in an earlier run. */
  wrap(stageId: string, sink: Step): Step {
    const nameOf = this.#naming(stageId);
    if (nameOf === undefined) return sink;
    return {
      ...sink,
      call: async (records, signal) => {
        const all = Array.from(
          records,
          (record) => ({ ...originOf(record), name: nameOf(record) }),
        );
        const results: (StepResult | undefined)[] = all.map(({ name }) => this.#skip(name));
        const open = [...results.keys()].filter((i) => results[i] === undefined);
        const note = (some: readonly (StepResult | undefined)[]) =>
          open.forEach((index, i) => {
            results[index] = some[i];
            if (some[i]?.kind !== "done") return;
            this.#deliveries.push({ ...all[index]!, hold: holdOf(some[i]) });
          });
        try {
          if (open.length > 0) note(await sink.call(records.pick(open), signal));
          return results as StepResult[];
        } catch (error) {
          if (!(error instanceof StepUnavailableError)) throw error;
          note(error.results);
          const Kind = error.constructor as typeof StepUnavailableError;
          throw new Kind(error.message, results, error.address);
        }
      },
    };
  }

  forget(isFinished: (origin: Origin) => boolean): void {
    this.#deliveries = this.#deliveries.filter((it) => !isFinished(it));
  }

  /** At the end of a run. */
  async save(): Promise<void> {
    // Only a sequence number says that it is the same record.
    const stored = this.#deliveries.filter(({ sequence }) => sequence > 0n)
      .filter(({ hold }) => hold === undefined || hold.state === "written")
      .map((it): Stored => [it.name, it.sourceId, it.partition, String(it.sequence)]);
    const bytes = new TextEncoder().encode(JSON.stringify(encodeChecksummed(KIND, stored)));
    try {
      await (stored.length === 0 ? removeFile(this.path) : saveFile(this.path, [bytes]));
    } catch (error) {
      throw new FatalError(`cannot write ${this.path}: ${(error as Error).message}`);
    }
  }

  #skip(name: string): StepResult | undefined {
    const count = this.#earlier.get(name) ?? 0;
    if (count === 0) return undefined;
    this.#earlier.set(name, count - 1);
    return DONE;
  }

  /** Undefined if a record is finished when this sink has it. */
  #naming(stageId: string): ((record: StepRecord) => string) | undefined {
    const identities = identitiesOf(this.spec);
    const [own, { stages }] = [identities.get(stageId), this.spec];
    const mayShareIds = identities.values().some(({ stage, previous }) =>
      stage.builtin === "" ||
      previous.filter((it) => it.stage.stageType !== "source").length > 0 && previous.length > 1
    );
    const hasParts = stages.filter(({ stageType }) => stageType === "sink").length > 1 ||
      stages.some(({ builtin }) => findStep("transform", builtin)?.splitsRecords);
    if (own === undefined || !(hasParts || mayShareIds || this.#earlier.size > 0)) return undefined;
    // After an edit of the steps, a part with the same number can be another one.
    return (record) =>
      `${own.key}.${own.before} ${idOf(originOf(record))} ${
        mayShareIds ? hash("sha256", record.payload, "base64") : ""
      }`;
  }
}

function pathOf(dataDir: string, pipelineId: string): string {
  return join(dataDir, `partial-${hash("sha256", pipelineId, "hex").slice(0, 32)}.json`);
}

async function removeFile(path: string): Promise<void> {
  await Deno.remove(path).catch((error: unknown) => {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  });
}
