import { NO_BYTES } from "../../base/mod.ts";
import { systemClock } from "../../base/system.ts";
import type { NewDeadLetter, NewItem, NoteChange, RecordStore } from "../../cluster/storage/mod.ts";
import {
  audienceNote,
  encodeHead,
  encodeJson,
  ledgerNote,
  WAITING,
  watermarksNote,
} from "./new_records.ts";
import { type DeadLetterInfo, readOldContent, readOldDeadLetters } from "./old_records.ts";
import { type FindOffset, partitionKey, type PlannedRecord, planRecords } from "./plan_records.ts";

/** What is in memory at a time. */
const BATCH = { records: 1_000, bytes: 8 * 2 ** 20, deadLetters: 32 } as const;

/** Copies everything from a store of version 0.1.0 to an empty one. */
export async function copyRecords(
  source: RecordStore,
  target: RecordStore,
  findOffset: FindOffset,
): Promise<void> {
  const { records, watermarks, idempotencyKeys } = await readOldContent(source);
  const plan = planRecords(records, findOffset);
  const planned = [...plan.values()].flat();
  await target.recover({ note: () => {}, item: () => {} });
  await copyDeadLetters(source, target, planned);
  const { audiences, waiting } = await copyWaiting(source, target, planned);
  const dead = Map.groupBy(target.deadLetterCounts(), ({ pipelineId }) => pipelineId);
  const ledgers = [...new Set([...waiting.keys(), ...dead.keys()])].map((id) =>
    ledgerNote(
      id,
      waiting.get(id) ?? 0,
      dead.get(id)?.reduce((sum, { count }) => sum + count, 0) ?? 0,
    )
  );
  const pending = [...Map.groupBy(watermarks, partitionKey)]
    .map(([key, own]) => watermarksNote(key, own, plan.get(key) ?? []));
  await target.write({ notes: [...idempotencyKeys, ...audiences, ...ledgers, ...pending] });
}

async function copyDeadLetters(
  source: RecordStore,
  target: RecordStore,
  planned: readonly PlannedRecord[],
): Promise<void> {
  // A dead letter is deleted if a waiting record with its number moves to another node.
  const numbered = new Set(
    planned.filter(({ isNumbered }) => isNumbered).map(({ id }) =>
      `${partitionKey(id)}\0${id.sequence}`
    ),
  );
  for await (const page of readOldDeadLetters(source, BATCH.deadLetters)) {
    const deadLetters = page.map(({ info, payload = NO_BYTES, ...key }) => {
      const sequence = numbered.has(`${partitionKey(info)}\0${info.sequence}`)
        ? "0"
        : info.sequence;
      const position = target.nextDeadLetterPosition();
      return { ...key, position, payload, info: encodeJson({ ...info, sequence }) };
    });
    await target.write({ deadLetters });
  }
}

/** Returns the notes that the records refer to, and the number of records by pipeline. */
async function copyWaiting(
  source: RecordStore,
  target: RecordStore,
  planned: readonly PlannedRecord[],
): Promise<{ readonly audiences: NoteChange[]; readonly waiting: Map<string, number> }> {
  const audiences: NoteChange[] = [];
  const audienceIds = new Map<string, number>();
  const waiting = new Map<string, number>();
  const toItem = (record: PlannedRecord, payload: Uint8Array): NewItem => {
    const { pipelineId, stageId } = record;
    const key = `${pipelineId}\0${stageId}`;
    if (!audienceIds.has(key)) {
      audienceIds.set(key, audiences.push(audienceNote(audiences.length + 1, record)));
    }
    waiting.set(pipelineId, (waiting.get(pipelineId) ?? 0) + 1);
    return { head: encodeHead(record, audienceIds.get(key)!), state: WAITING, payload };
  };
  for (const batch of batchesOf(planned)) {
    const payloads = await source.read(batch.map(({ position }) => position));
    const [items, deadLetters]: [NewItem[], NewDeadLetter[]] = [[], []];
    batch.forEach((record, i) => {
      const payload = payloads[i];
      if (payload !== undefined) items.push(toItem(record, payload));
      else deadLetters.push(damagedRecord(record, target.nextDeadLetterPosition()));
    });
    await target.write({ items, deadLetters });
  }
  return { audiences, waiting };
}

/** What delivery makes of a damaged record. */
function damagedRecord(
  { id, pipelineId, stageId }: PlannedRecord,
  position: number,
): NewDeadLetter {
  const info: DeadLetterInfo = {
    error: "DATA_LOSS: the record is damaged on this node's disk",
    attempts: 0,
    failedAt: systemClock.wall(),
    sourceId: id.sourceId,
    partition: id.partition,
    sequence: String(id.sequence),
  };
  return { pipelineId, stageId, position, info: encodeJson(info), payload: NO_BYTES };
}

function* batchesOf(records: readonly PlannedRecord[]): Generator<PlannedRecord[]> {
  let [batch, bytes]: [PlannedRecord[], number] = [[], 0];
  for (const record of records) {
    batch.push(record);
    bytes += record.bytes;
    if (batch.length < BATCH.records && bytes < BATCH.bytes) continue;
    yield batch;
    [batch, bytes] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}
