import { Semaphore } from "../../base/concurrency.ts";
import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { decodeDeadLetterInfo, encodeDeadRecord, type JobKeys } from "../../engine/mod.ts";
import { identitiesOf } from "../../engine/catalog/mod.ts";
import type { StoredDeadLetter } from "../../cluster/storage/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import type { JobDeadLetter, JobStores, LoadListener } from "./job.ts";
import { sinkKeysFor } from "./reject_place.ts";

/** The load that has read the record of a dead letter. */
export interface LetterOrigin {
  /** Returns the metadata to add to the dead letter; undefined if that needs no replay. */
  stamp(record: StepRecord, error: string): Readonly<Record<string, string>> | undefined;
  /** Is called when the dead letters of these records are in their file. */
  onStored(records: readonly StepRecord[]): Promise<void>;
}

/** Dead letters per read. They are all in memory at the same time. */
const READ_COUNT = 50;

/** Moves the dead letters of a running job from its store to its listener. */
export class DeadLetters {
  /** By the id of their source. */
  readonly origins: Map<string, LetterOrigin> = new Map();
  readonly #turn = new Semaphore(1);

  constructor(
    private readonly node: JobStores,
    private readonly listener: LoadListener,
    private readonly keys: JobKeys | undefined,
  ) {}

  /** Resolves when those that are stored now are passed on. Throws the errors of the listener. */
  flush(): Promise<void> {
    return this.#turn.run(() => drainDeadLetters(this.node, (letters) => this.#pass(letters)));
  }

  async #pass(letters: readonly JobDeadLetter[]): Promise<void> {
    const records: StepRecord[] = [];
    const stamped = letters.flatMap((letter) => {
      if (letter.record === undefined) return letter;
      const record = new StepRecord(letter.record);
      this.keys?.onDeadLetter(record);
      const origin = this.origins.get(record.sourceId);
      if (origin === undefined) return letter;
      const metadata = origin.stamp(record, letter.error);
      if (metadata === undefined) return [];
      records.push(record);
      return { ...letter, metadata };
    });
    if (stamped.length > 0) await this.listener.onDeadLetters(stamped);
    for (const [id, own] of Map.groupBy(records, (it) => it.sourceId)) {
      await this.origins.get(id)?.onStored(own);
    }
  }
}

/** Passes on the dead letters that are stored now, and deletes those that were taken. */
export async function drainDeadLetters(
  node: JobStores,
  take: (letters: readonly JobDeadLetter[]) => Promise<void> | void,
): Promise<void> {
  const { specs, records: { nodeId, writer } } = node;
  for (const spec of specs) {
    for await (const page of readPages(node, spec.id)) {
      const identities = identitiesOf(spec);
      await take(page.map((letter) => ({
        encoded: encodeDeadRecord(letter, nodeId),
        record: letter.payload,
        stageId: letter.stageId,
        place: decodeDeadLetterInfo(letter.info).place,
        error: decodeDeadLetterInfo(letter.info).error,
        sinks: sinkKeysFor(identities, letter.stageId),
      })));
      const removedDeadLetters = page.map(({ pipelineId, stageId, position }) => {
        return { pipelineId, stageId, position };
      });
      await writer.write({ removedDeadLetters });
    }
  }
}

async function* readPages(
  { store }: JobStores,
  pipelineId: string,
): AsyncGenerator<readonly StoredDeadLetter[]> {
  // Otherwise it would not end while new ones come.
  const end = store.nextDeadLetterPosition();
  let page: StoredDeadLetter[] = [];
  let bytes = 0;
  for (const count of store.deadLetterCounts().filter((it) => it.pipelineId === pipelineId)) {
    const query = { pipelineId, stageId: count.stageId, limit: READ_COUNT };
    let after: StoredDeadLetter | undefined;
    do {
      const found = (await store.listDeadLetters({ ...query, after }))
        .filter(({ position }) => position < end);
      page.push(...found);
      for (const { info, payload } of found) bytes += info.length + (payload?.length ?? 0);
      if (bytes >= DELIVERY_LIMITS.deadLetterPageBytes) {
        yield page;
        [page, bytes] = [[], 0];
      }
      after = found[READ_COUNT - 1];
    } while (after !== undefined);
  }
  if (page.length > 0) yield page;
}
