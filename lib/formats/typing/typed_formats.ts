/** Applies a `Typing` to the formats whose records are JSON already. */
import type { ReadNotices } from "../read_options.ts";
import { Buffer } from "node:buffer";
import { RecordError } from "../../model/record/mod.ts";
import { type Block, type BlockFile, jsonOfRows } from "../block_reader.ts";
import { cutAt, type DetectFormat, type PlainLines, type RecordFormat } from "../file_text.ts";
import type { ObjectTyping, Typing } from "./typing.ts";

const DECODER = new TextDecoder();

export function typedLines(detectFormat: DetectFormat, typing: Typing): DetectFormat {
  return (head, detected) => {
    const format = detectFormat(head, detected);
    return format && withTyping(format, typing.objects(undefined));
  };
}

function withTyping(
  format: RecordFormat,
  { label, convert, knownLines }: ObjectTyping,
): RecordFormat {
  if (convert === undefined) return { ...format, label };
  return {
    start: format.start,
    detected: format.detected,
    isInList: format.isInList,
    label,
    get plain(): PlainLines | undefined {
      // The known lines are payloads, which a line of text is not even if it looks like one.
      if (format.plain === undefined || format.plain.toRow !== undefined) return undefined;
      const pattern = knownLines?.();
      return pattern && { pattern, isWhole: format.plain.isWhole };
    },
    cut(text, start) {
      const cut = format.cut(text, start);
      if ("waitsFor" in cut || cut.payload === undefined) return cut;
      const { payload, end, isOpenEnded = false } = cut;
      const converted = cutAt(text, end, () => {
        const json = convert(DECODER.decode(payload));
        return json === undefined ? undefined : Buffer.from(json);
      });
      return { ...converted, isOpenEnded };
    },
  };
}

export function typedBlocks(file: BlockFile, typing: Typing, notices?: ReadNotices): BlockFile {
  const { label: { name, shape }, convert } = typing.objects(file.shape);
  const convertBlock = (block: Block): Block => {
    if (!("rows" in block)) return block;
    if (convert === undefined) return { ...block, shape, table: name };
    const errors = new Map(block.errors);
    const rows = jsonOfRows(block.rows).map((row, i) => {
      try {
        return errors.has(i) ? row : convert(row) ?? row;
      } catch (error) {
        if (!(error instanceof RecordError)) throw error;
        notices?.onError(error);
        errors.set(i, error.message);
        return row;
      }
    });
    return { rows, errors, shape, table: name };
  };
  return {
    ...file,
    async *blocksFrom(row) {
      const blocks = file.blocksFrom(row);
      for (let next; !(next = await blocks.next()).done;) yield convertBlock(next.value);
    },
  };
}
