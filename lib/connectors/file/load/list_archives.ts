/** The `file` source with `unzip`: lists the files in zip archives. */
import { OpenFile } from "../../../formats/files/open_file.ts";
import { SpooledFiles } from "../../../formats/files/spooled_file.ts";
import { isStandardInput } from "../../../formats/files/standard_input.ts";
import type { EntryRules } from "../../../formats/files/archive_entries.ts";
import { type Listing, type ListingOptions, listWhole } from "../../../formats/files/listing.ts";
import {
  explainingFile,
  requireWholeJob,
  type WholeFile,
} from "../../../formats/files/whole_files.ts";
import { FileError } from "../../../formats/file_text.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import { type FileChoice, pathOf, patternOf } from "../file_pattern.ts";
import { NAME as STANDARD_INPUT_NAME, partsOf } from "./read_standard_input.ts";

type Options = ListingOptions & EntryRules & FileChoice;

export async function listArchives(
  options: Options,
  context: StepContext,
  signal: AbortSignal,
  opened: AsyncDisposableStack,
): Promise<Listing> {
  requireWholeJob(context, "unzip");
  const { unzip } = await import("../../../formats/files/unzip.ts");
  const spool = opened.use(new SpooledFiles(context.spoolDir));
  const files: WholeFile[] = [];
  for await (const archive of openArchives(options, spool, context)) {
    const unpacked = await unzip(archive, options, spool, context, signal).catch((error) => {
      archive.release();
      throw error;
    });
    // A workbook is read from its own file.
    if (unpacked.includes(archive)) opened.defer(archive.release);
    else archive.release();
    for (const file of unpacked) files.push(file);
  }
  return { files: await listWhole(files) };
}

async function* openArchives(
  choice: FileChoice,
  spool: SpooledFiles,
  context: StepContext,
): AsyncGenerator<WholeFile & { readonly release: () => void }> {
  const path = pathOf(choice);
  const { mode, files } = context;
  const { standardInput } = mode.job ?? {};
  if (isStandardInput(path) && standardInput !== undefined) {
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
