/** Unpacks a zip archive into a spool. All checksums are verified before a job reads its first row. */
import type { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { FileError } from "../file_text.ts";
import { noticesFor } from "../read_options.ts";
import { isLink, isSupported, nameOf, type ZipEntry, ZipReader } from "../zip/zip_reader.ts";
import type { StepContext } from "../../steps/step.ts";
import { chooseEntries, type EntryRules } from "./archive_entries.ts";
import type { SpooledFiles } from "./spooled_file.ts";
import { explainingFile, type WholeFile } from "./whole_files.ts";

/** The first bytes of an archive with files, of an empty one, and of a split one. */
const ZIP_START = /^504b(0304|0506|0708)/;
/** Parts that make an archive one document, of Office or OpenDocument. */
const DOCUMENT_PARTS: readonly string[] = ["_rels/.rels", "META-INF/manifest.xml"];
const UNPACK = "unpack it, and read its files";

/** Returns the chosen files of an archive. A workbook, and any file that is no archive, is returned as it is. */
export function unzip(
  file: WholeFile,
  rules: EntryRules,
  spool: SpooledFiles,
  { status }: StepContext,
  signal: AbortSignal,
): Promise<readonly WholeFile[]> {
  return explainingFile(file.name, async () => {
    if (!ZIP_START.test((await file.content.read(0, 4)).toString("hex"))) {
      if (!rules.unzip && !/\.zip$/i.test(file.name)) return [file];
      throw new FileError("is not a zip archive; check how it was downloaded, or rename it");
    }
    const zip = await ZipReader.open(file.content, damaged);
    const named = zip.entries.map((entry) => ({
      entry,
      name: nameOf(entry),
      isLink: isLink(entry),
    }));
    if (named.some(({ name }) => DOCUMENT_PARTS.includes(name))) return [file];
    const { chosen, warning } = chooseEntries(named, rules);
    for (const { entry, name } of chosen) checkEntry(entry, name);
    checkSize(chosen.map(({ entry }) => entry), await file.content.readSize());
    if (warning !== undefined) noticesFor(status, file.name).onWarning("input_left_out", warning);
    const files: WholeFile[] = [];
    for (const { entry, name } of chosen) {
      const content = await spool.add(untilAborted(zip.read(entry, name), signal));
      files.push({ name: `${file.name}/${name}`, content });
    }
    return files;
  });
}

function damaged(cause: string): FileError {
  return new FileError(`is a damaged zip archive (${cause}); copy or download it again`);
}

function checkEntry(entry: ZipEntry, name: string): void {
  if (entry.isEncrypted()) {
    throw new FileError(`is encrypted; unpack it with its password, and read its files`);
  }
  if (isSupported(entry)) return;
  throw new FileError(
    `has ${name} in the compression method ${entry.compressionMethod}, but only deflate is ` +
      `supported; ${UNPACK}`,
  );
}

/** The reader refuses a file that is larger than it states. The sum also covers files that share their bytes. */
function checkSize(entries: readonly ZipEntry[], archiveBytes: number): void {
  const { gzipRatio, gzipFreeBytes } = STEP_LIMITS;
  const bytes = entries.reduce((sum, { uncompressedSize }) => sum + uncompressedSize, 0);
  if (bytes <= Math.max(gzipFreeBytes, gzipRatio * archiveBytes)) return;
  throw new FileError({
    text: `unpacks to ${bytes} bytes; the limit is ${gzipFreeBytes}, or ${gzipRatio} times the ` +
      `size of the archive; if you trust it, ${UNPACK}`,
    cause: "unpacked_too_large",
  });
}

async function* untilAborted(
  parts: AsyncIterable<Buffer>,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  for await (const part of parts) {
    signal.throwIfAborted();
    yield part;
  }
}
