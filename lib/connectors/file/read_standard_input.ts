import { NO_BYTES } from "../../base/mod.ts";
import { PermanentError, type Push, type ResumePoint, type StepContext } from "../../steps/step.ts";
import { FileError } from "../../steps/formats/file_text.ts";
import type { RecordReader } from "../../steps/formats/input.ts";
import { openReader, type ReadOptions } from "../../steps/formats/record_reader.ts";
import type { StandardInput } from "../../steps/files/standard_input.ts";
import { baseNumber } from "../../steps/numbering.ts";

const NAME = "stdin";

/** Pushes all records of the input. It cannot be read again, so every failure is final. */
export async function readStandardInput(
  input: StandardInput,
  options: ReadOptions,
  { clock, status }: StepContext,
  from: ResumePoint | undefined,
  push: Push,
): Promise<void> {
  if (input.isForwardOnly) throw new PermanentError(`${NAME} was read in part already`);
  const base = baseNumber("bytes", clock.wall(), from);
  let reader: RecordReader | undefined;
  try {
    for (let size = 0;; await input.waitForMore(size)) {
      const { state } = input;
      size = input.size;
      if (reader?.detected === undefined) reader = await openReader(input, options);
      const ending = state === "ended" ? "final" : "growing";
      for (let records; (records = await reader.read(ending)).length > 0;) {
        input.isForwardOnly = true;
        const { detected = "" } = reader;
        await push(
          records.toSourceRecords({ name: NAME, base, detected, positionAt: () => NO_BYTES }),
        );
        status.setProgress(0, input.size, undefined);
      }
      if (state === "open") continue;
      if (reader.waitsFor === "") return;
      throw new FileError(`line ${reader.mark.lineBreaks + 1} lacks ${reader.waitsFor}`);
    }
  } catch (error) {
    throw error instanceof FileError ? new PermanentError(error.about(NAME)) : error;
  }
}
