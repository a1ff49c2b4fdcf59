import type { DeadLetterCount } from "../../cluster/storage/mod.ts";
import { type DeadLetterInfo, decodeDeadLetterInfo } from "../store/dead_letter_info.ts";
import type { DeadLetterReader } from "./dead_letter_reader.ts";

type Stage = Pick<DeadLetterCount, "pipelineId" | "stageId">;

type Entry = { readonly count: number; readonly info: DeadLetterInfo };

/** Caches the time and error of the oldest dead letter of each stage. */
export class OldestLetters {
  #entries: ReadonlyMap<string, Entry> = new Map();

  get(stage: Stage): DeadLetterInfo | undefined {
    return this.#entries.get(keyOf(stage))?.info;
  }

  /** Reads one dead letter of each stage whose count has changed. */
  async refresh(reader: DeadLetterReader): Promise<void> {
    const entries = new Map<string, Entry>();
    for (const stage of reader.counts()) {
      const known = this.#entries.get(keyOf(stage));
      // The list of problems is needed most while the disk fails.
      const entry = known?.count === stage.count
        ? known
        : await readOldest(reader, stage).catch(() => known);
      if (entry !== undefined) entries.set(keyOf(stage), entry);
    }
    this.#entries = entries;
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

function keyOf({ pipelineId, stageId }: Stage): string {
  return JSON.stringify([pipelineId, stageId]);
}
