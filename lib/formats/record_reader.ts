import { BlockReader } from "./block_reader.ts";
import { compressionOfBytes } from "./compression.ts";
import {
  blockFormatOf,
  extensionOf,
  type FormatChoice,
  type FormatName,
  formatOf,
  FORMATS,
  JSON_FORMATS,
} from "./formats.ts";
import { FileError } from "./file_text.ts";
import type { ReadableFile, RecordReader } from "./input.ts";
import { TextReader } from "./text_reader.ts";
import { openText } from "./text_stream.ts";

const SNIFFED_BYTES = 64 * 1_024;

export type ReadOptions = FormatChoice & {
  /** Its extension can choose the format. */
  readonly name: string;
  readonly encoding?: string | undefined;
  readonly skipRows: number;
  /** Whether NUL bytes at the start of text are skipped. */
  readonly skipsHole?: boolean;
  /** Bytes of one read of text, which bounds the records that are returned at once. */
  readonly readBytes?: number;
};

/** `detected`: by an earlier reader of the same file. Throws FileError. */
export async function openReader(
  file: ReadableFile,
  options: ReadOptions,
  detected?: string,
): Promise<RecordReader> {
  const head = await file.read(0, 8);
  const found = blockFormatOf(head);
  const name = options.format ?? found ?? await textFormatOf(file, options);
  // The reader of text has a better message for what may be any zip archive.
  const isArchive = found === "xlsx" && FORMATS[name].kind === "text";
  if (found !== undefined && found !== name && !isArchive) {
    throw new FileError({
      text: `is ${found}, not ${name}; set format: ${found}`,
      options: [["format", found]],
      failureKind: "file_format",
    });
  }
  const namesSheet = options.sheet !== undefined || options.sheets?.includes("*") === false;
  if (namesSheet && name !== "xlsx") {
    throw new FileError(`is ${name}, which has no sheets; remove the option sheet`);
  }
  if (options.skipFooter && name !== "xlsx" && FORMATS[name].kind === "blocks") {
    throw new FileError(`is ${name}, which has no footer; remove the option skipFooter`);
  }
  if (options.items && !JSON_FORMATS.includes(name)) {
    throw new FileError(`is ${name}, not a JSON document; remove the option items`);
  }
  const format = FORMATS[name];
  if (format.kind === "blocks") {
    const packed = compressionOfBytes(head);
    if (packed !== undefined) throw new FileError(`is ${name} within ${packed}; unpack it`);
    return await BlockReader.open(file, options.memory, () => format.open(file, options));
  }
  return await TextReader.open(file, { ...options, detectFormat: format.cut(options) }, detected);
}

/** With `detectTypes`, text that neither its name nor an option identifies is JSON or CSV, by its start. */
async function textFormatOf(file: ReadableFile, options: ReadOptions): Promise<FormatName> {
  const { name, detectTypes, encoding, skipRows } = options;
  const format = formatOf(name, options);
  if (!detectTypes || format !== "json" || extensionOf(name).includes("json")) return format;
  const head = await (await openText(file, encoding)).read(SNIFFED_BYTES);
  const start = head.toString().split(/\r*\n|\r/).slice(skipRows).join("\n").trimStart();
  if (/^<(\?xml|!doctype|html|table)/i.test(start)) {
    throw new FileError({ text: "is XML or HTML; save it as CSV", failureKind: "file_html" });
  }
  return /^(\{\s*["}]|\[\s*([[\]{"\d-]|$)|$)/.test(start) ? "json" : "csv";
}
