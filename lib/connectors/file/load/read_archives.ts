/** The `file` source with `unzip`: reads the files in zip archives, as one partition of a job. */
import { OpenFile } from "../../../formats/files/open_file.ts";
import { SpooledFiles } from "../../../formats/files/spooled_file.ts";
import { isStandardInput } from "../../../formats/files/standard_input.ts";
import type { EntryRules } from "../../../formats/files/archive_entries.ts";
import {
  explainingFile,
  readWholeFiles,
  requireWholeJob,
  type WholeFile,
  type WholeOptions,
} from "../../../formats/files/whole_files.ts";
import { FileError } from "../../../formats/file_text.ts";
import { type PartitionRead, PermanentError, type StepContext } from "../../../steps/step.ts";
import { type FileChoice, pathOf, patternOf } from "../file_pattern.ts";
import { NAME as STANDARD_INPUT_NAME, partsOf } from "./read_standard_input.ts";

type Options = WholeOptions & EntryRules & FileChoice;

export async function readArchives(
  options: Options,
  context: StepContext,
  read: PartitionRead,
): Promise<void> {
  requireWholeJob(context, "unzip");
  const { unzip } = await import("../../../formats/files/unzip.ts");
  using opened = new DisposableStack();
  const spool = opened.use(new SpooledFiles(context.spoolDir));
  const files: WholeFile[] = [];
  for await (const archive of openArchives(options, spool, context, read.signal)) {
    const unpacked = await unzip(archive, options, spool, context, read.signal).catch((error) => {
      archive.release();
      throw error;
    });
    // A workbook is read from its own file.
    if (unpacked.includes(archive)) opened.defer(archive.release);
    else archive.release();
    for (const file of unpacked) files.push(file);
  }
  await readWholeFiles(files, options, context, read);
}

async function* openArchives(
  choice: FileChoice,
  spool: SpooledFiles,
  context: StepContext,
  signal: AbortSignal,
): AsyncGenerator<WholeFile & { readonly release: () => void }> {
  const path = pathOf(choice);
  const { mode, files } = context;
  const { standardInput } = mode.job ?? {};
  if (isStandardInput(path) && standardInput !== undefined) {
    signal.addEventListener("abort", () => standardInput.close());
    const content = await spool.add(partsOf(standardInput));
    return yield { name: STANDARD_INPUT_NAME, content, release: () => {} };
  }
  const names = await patternOf(choice, context)?.match() ?? [path];
  if (names.length === 0) throw new PermanentError(`${path} matches no file`);
  for (const name of names) {
    const content = await explainingFile(name, async () => {
      const file = await OpenFile.open(await files.resolve(name));
      if (file === undefined) throw new FileError("does not exist");
      return file;
    });
    yield { name, content, release: () => content.release() };
  }
}
