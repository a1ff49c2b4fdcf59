/** Up to 0.5.0, a job has kept what its sinks had written in one file per pipeline. */
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { join } from "../../base/paths/mod.ts";
import { decodeChecksummed } from "../../cluster/storage/mod.ts";
import type { Receipt, RecordBuffer } from "../../engine/buffer/mod.ts";
import { identitiesOf, partsVersionOf } from "../../engine/catalog/mod.ts";
import { toPart } from "../../engine/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";

/** `name` is `KEY.BEFORE PARTITION SEQUENCE SOURCE PART HASH`; the last two can be empty. */
type Entry = [name: string, sourceId: string, partition: number, sequence: string];

/** Turns the file of a pipeline into receipts, and removes it. `spec` is that of the last run. */
export async function migrateJobReceipts(
  dataDir: string,
  spec: PipelineSpec,
  buffer: RecordBuffer,
  warn: (text: string) => void,
): Promise<void> {
  const path = join(dataDir, `partial-${hash("sha256", spec.id, "hex").slice(0, 32)}.json`);
  let entries: Entry[];
  try {
    const stored = JSON.parse(await Deno.readTextFile(path));
    entries = decodeChecksummed<Entry[]>("partial deliveries", stored, path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return;
    warn(`${spec.id}: cannot read ${path}, so a sink can get waiting records a second time`);
    entries = [];
  }
  for (const identity of identitiesOf(spec).values()) {
    const { key: stage, before, input } = identity;
    const version = partsVersionOf(spec, identity);
    for (const [name, sourceId, partition, sequence] of entries) {
      const prefix = `${stage}.${before} ${partition} ${sequence} ${sourceId} `;
      if (!name.startsWith(prefix)) continue;
      const log = buffer.findPartition(sourceId, partition)?.numbered;
      for (const { run, from } of log?.partsIn(BigInt(sequence), BigInt(sequence)) ?? []) {
        const covers = parseCovers(name.slice(prefix.length), version);
        const receipt = { stage, input, indexes: [from], covers };
        buffer.receipts.add(run, { pipelineId: spec.id, receipt });
      }
    }
  }
  await Deno.remove(path);
}

function parseCovers(partAndHash: string, version: string): Receipt["covers"] {
  if (partAndHash === " ") return { count: 1, isSplit: false };
  const space = partAndHash.lastIndexOf(" ");
  const key = Buffer.from(partAndHash.slice(0, space), "latin1");
  return { ...toPart(key, partAndHash.slice(space + 1)), version };
}
