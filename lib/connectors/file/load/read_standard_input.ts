import { type Millis, NO_BYTES, STEP_LIMITS, type Timers } from "../../../base/mod.ts";
import {
  PermanentError,
  type Push,
  type ResumePoint,
  type StepContext,
} from "../../../steps/step.ts";
import { ContentError, FileError, NO_NEXT_LINE } from "../../../formats/file_text.ts";
import type { FileEnding, RecordReader } from "../../../formats/input.ts";
import { findDueTime } from "../../../formats/lines/multiline.ts";
import { noticesFor } from "../../../formats/read_options.ts";
import { openReader, type ReadOptions } from "../../../formats/record_reader.ts";
import type { InputStream } from "../../../steps/input_stream.ts";
import { baseNumber } from "../../../steps/numbering.ts";
import { SpooledFiles } from "../../../formats/files/spooled_file.ts";
import { type Listing, type ListingOptions, listWhole } from "../../../formats/files/listing.ts";

export const NAME = "stdin";

/** Pushes all records of the input. It cannot be read again, so every failure is final. */
export async function readStandardInput(
  input: InputStream,
  options: ReadOptions,
  context: StepContext,
  from: ResumePoint | undefined,
  push: Push,
): Promise<void> {
  const { clock, status } = context;
  if (input.isForwardOnly) throw new PermanentError(`${NAME} was read in part already`);
  const base = baseNumber("bytes", clock.wall(), from);
  let reader: RecordReader | undefined;
  try {
    const timeoutMs = options.multiline?.timeoutMs ?? Infinity;
    let joiningSinceAt: Millis | undefined;
    for (let isDue = false;;) {
      const { state, size } = input;
      if (reader?.detected === undefined) {
        const notices = noticesFor(context.status, NAME);
        reader = await openReader(input, {
          ...options,
          notices,
          offersItems: true,
          isForwardOnly: true,
        });
      }
      for (;; isDue = false) {
        const records = await reader.read(endingOf(state, options, isDue));
        if (records.length === 0) break;
        joiningSinceAt = undefined;
        input.isForwardOnly = true;
        const { detected = "" } = reader;
        await push(
          records.toSourceRecords({ name: NAME, base, detected, positionAt: () => NO_BYTES }),
        );
        status.setProgress(0, input.size, undefined);
      }
      if (state !== "open") break;
      if (reader.waitsFor === NO_NEXT_LINE.waitsFor) {
        const now = clock.monotonic();
        const waitMs = findDueTime(timeoutMs, joiningSinceAt ??= now, now) - now;
        isDue = waitMs <= 0 || await staysQuiet(input, size, context.timers, waitMs);
      } else await input.waitForMore(size);
    }
    if (reader.waitsFor === "") return;
    throw new ContentError(`line ${reader.mark.lineBreaks + 1} lacks ${reader.waitsFor}`);
  } catch (error) {
    throw error instanceof FileError ? new PermanentError(error.about(NAME)) : error;
  }
}

/** After a signal, the last line can be incomplete. */
function endingOf(
  state: InputStream["state"],
  { multiline }: ListingOptions,
  isDue: boolean,
): FileEnding {
  if (state === "ended") return "final";
  return multiline !== undefined && (isDue || state === "closed") ? "resting" : "growing";
}

function staysQuiet(
  input: InputStream,
  size: number,
  timers: Timers,
  waitMs: Millis,
): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const cancel = timers.after(waitMs, () => resolve(true));
    input.waitForMore(size).finally(cancel).then(() => resolve(false), reject);
  });
}

/** Keeps all of the input in a temporary file. */
export async function listStandardInput(
  input: InputStream,
  options: ListingOptions,
  context: StepContext,
  cleanUp: AsyncDisposableStack,
): Promise<Listing> {
  const content = await cleanUp.use(new SpooledFiles(context.spoolDir)).add(partsOf(input));
  return {
    files: await listWhole([{ name: NAME, content }]),
    ending: endingOf(input.state, options, false),
  };
}

export async function* partsOf(input: InputStream): AsyncGenerator<Uint8Array> {
  input.isForwardOnly = true;
  for (let size = 0; input.state === "open" || size < input.size;) {
    await input.waitForMore(size);
    const bytes = await input.read(size, STEP_LIMITS.pushBytes);
    size += bytes.length;
    yield bytes;
  }
}
