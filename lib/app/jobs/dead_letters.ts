import { DELIVERY_LIMITS } from "../../base/mod.ts";
import { decodeDeadLetterInfo, encodeDeadRecord } from "../../engine/mod.ts";
import { identitiesOf } from "../../engine/catalog/mod.ts";
import type { StoredDeadLetter } from "../../cluster/storage/mod.ts";
import type { JobNode } from "./job_node.ts";
import { type RejectPlace, sinkKeysFor } from "./reject_place.ts";

export type JobDeadLetter = RejectPlace & {
  /** A `router.DeadRecord` message. */
  readonly encoded: Uint8Array;
  /** Its `common.Record`; undefined if that is damaged. */
  readonly record: Uint8Array | undefined;
  readonly error: string;
  /** Is added to that of the record. */
  readonly metadata?: Readonly<Record<string, string>>;
};

/** They are all in memory at the same time. */
const READ_COUNT = 50;

/** Passes on the dead letters that are stored now, and deletes those that were taken. */
export async function drainDeadLetters(
  node: JobNode,
  take: (letters: readonly JobDeadLetter[]) => Promise<void> | void,
): Promise<void> {
  const { specs, records: { nodeId, writer } } = node;
  for (const spec of specs) {
    for await (const page of readPages(node, spec.id)) {
      const identities = identitiesOf(spec);
      await take(page.map((letter) => ({
        ...{ encoded: encodeDeadRecord(letter, nodeId), record: letter.payload },
        ...{ stageId: letter.stageId, place: decodeDeadLetterInfo(letter.info).place },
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
  { store }: JobNode,
  pipelineId: string,
): AsyncGenerator<readonly StoredDeadLetter[]> {
  // Otherwise it would not end while new ones come.
  const end = store.nextDeadLetterPosition();
  let [page, bytes]: [StoredDeadLetter[], number] = [[], 0];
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
