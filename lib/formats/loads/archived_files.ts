/** Makes a dead letter of an object that its store has archived, so that the others are loaded. */
import { NO_BYTES } from "../../base/mod.ts";
import { type FileIncrement, type PartitionRead, PermanentError } from "../../steps/step.ts";
import { type ListedFile, newFileLoad } from "./listed_file.ts";

/** An archived object fails a run only if a part of the object has been read. */
export class ArchivedError extends PermanentError {}

/** The entry has no digest, so the same content is new under another key or version. */
export async function pushArchived(
  { name, version, modifiedMs, metadata: pairs = [] }: ListedFile,
  error: string,
  increment: FileIncrement,
  { push }: PartitionRead,
): Promise<void> {
  const unread = newFileLoad(`archived ${name} ${version}`, name, modifiedMs);
  const load = { ...unread, version, isComplete: true };
  const metadata = new Map(pairs);
  const place = { bucket: metadata.get("bucket"), key: metadata.get("key") };
  const payload = new TextEncoder().encode(JSON.stringify(place));
  const record = { sequence: 0n, position: NO_BYTES, payload, metadata, error };
  increment.put({ ...load, version: undefined });
  await push(increment.addPart({ id: load.id, count: 1, onSettled: () => load }, [record]));
}
