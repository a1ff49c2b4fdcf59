import type { DeadLetterCount } from "../../cluster/storage/mod.ts";
import { type DeadLetterInfo, decodeDeadLetterInfo } from "../store/dead_letter_info.ts";
import type { DeadLetterReader } from "./dead_letter_reader.ts";

type Stage = Pick<DeadLetterCount, "pipelineId" | "stageId">;

type Entry = { readonly count: number; readonly info: DeadLetterInfo };

/** Caches the time and error of the oldest dead letter of each stage. */
export class OldestLetters {
  /** By pipeline and stage. */
  readonly #entries = new Map<string, Map<string, Entry>>();

  get(stage: Stage): DeadLetterInfo | undefined {
    return this.#entries.get(stage.pipelineId)?.get(stage.stageId)?.info;
  }

  /** Reads one dead letter of each stage whose count has changed. Calls that overlap share their results. */
  async refresh(reader: DeadLetterReader, pipelineId?: string): Promise<void> {
    const byPipeline = Map.groupBy(reader.counts(pipelineId), (it) => it.pipelineId);
    for (const id of pipelineId === undefined ? this.#entries.keys() : [pipelineId]) {
      if (!byPipeline.has(id)) this.#entries.delete(id);
    }
    for (const [id, stages] of byPipeline) {
      const entries = new Map<string, Entry>();
      for (const stage of stages) {
        const known = this.#entries.get(id)?.get(stage.stageId);
        // The list of problems is needed most while the disk fails.
        const entry = known?.count === stage.count
          ? known
          : await readOldest(reader, stage).catch(() => known);
        if (entry !== undefined) entries.set(stage.stageId, entry);
      }
      this.#entries.set(id, entries);
    }
  }
}

async function readOldest(
  reader: DeadLetterReader,
  stage: DeadLetterCount,
): Promise<Entry | undefined> {
  for await (const { info } of reader.read(stage, undefined, { limit: 1 })) {
    return { count: stage.count, info: decodeDeadLetterInfo(info) };
  }
  return undefined;
}
