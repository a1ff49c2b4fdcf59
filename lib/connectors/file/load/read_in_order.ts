/** Reads the files of a job one after another, as one partition, so that their records keep that order. */
import { messageOf } from "../../../base/mod.ts";
import { readState } from "../../../formats/files/open_file.ts";
import {
  type PartitionRead,
  PermanentError,
  type Push,
  type StepContext,
} from "../../../steps/step.ts";

/** `read.partition` only tells the notices of the files apart. The numbers of the records must be above `after`. */
export type ReadFile = (name: string, read: PartitionRead, after: bigint) => Promise<void>;

const LISTED_ERRORS = 10;

/** A file that cannot be read does not hold up the others. Its error is thrown at the end. */
export async function readInOrder(
  names: readonly string[],
  { from, push, signal, memory }: PartitionRead,
  { status }: StepContext,
  readFile: ReadFile,
): Promise<void> {
  if (from !== undefined) {
    throw new PermanentError("the read was interrupted, and cannot continue; run the job again");
  }
  for (const [i, name] of names.entries()) {
    status.setProgress(i, 0, (await readState(name).catch(() => undefined))?.size ?? 0);
  }
  let last = 0n;
  const pushAndNote: Push = (records) => {
    last = records.at(-1)?.sequence ?? last;
    return push(records);
  };
  const errors: unknown[] = [];
  for (const [partition, name] of names.entries()) {
    try {
      if (await readState(name) !== undefined) {
        await readFile(name, { partition, from, push: pushAndNote, signal, memory }, last);
        continue;
      }
      const text = `${name} was removed before it was read`;
      await status.report({ kind: "vanished", key: name, text });
    } catch (error) {
      signal.throwIfAborted();
      errors.push(error);
    }
  }
  if (errors.length === 0) return;
  const more = errors.length - LISTED_ERRORS;
  const listed = errors.slice(0, LISTED_ERRORS).map(messageOf).join("; ");
  const error = new PermanentError(more > 0 ? `${listed}; and ${more} more files` : listed);
  throw Object.assign(error, { cause: errors[0] });
}
