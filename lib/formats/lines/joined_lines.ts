/** The formats `text` and `raw` with `multiline`. A record stays in its file until its end is known. */
import { Buffer } from "node:buffer";
import { quoteString } from "../../model/record/mod.ts";
import {
  type Cut,
  cutAt,
  type DetectFormat,
  type FileText,
  type Incomplete,
  NO_LINE_END,
  NO_NEXT_LINE,
  RAW_LINES,
  type RecordFormat,
  TEXT_LINES,
} from "../file_text.ts";
import type { FormatOptions } from "../read_options.ts";
import { type Joining, type Line, LineJoiner } from "./line_joiner.ts";
import { toJoining } from "./multiline.ts";

type FileLine = Line & { readonly end: number };

const RETURNS = /\r{1,2}\n|\r/g;

export function linesOf(name: "text" | "raw", { multiline, notices }: FormatOptions): DetectFormat {
  const single = name === "text" ? TEXT_LINES : RAW_LINES;
  if (multiline === undefined) return single;
  const joining = toJoining(
    multiline,
    (text) => notices?.onWarning("line_incomplete", { text, isEvent: true }),
  );
  const toPayload = name === "text" ? toText : toRaw;
  const cut = (text: FileText, start: number): Cut | Incomplete => {
    const end = findRecordEnd(joining, text, start);
    return typeof end === "number" ? cutAt(text, end, () => toPayload(text, start, end)) : end;
  };
  const isWhole = (text: FileText, start: number, end: number): boolean => {
    const next = text.nextLine(end);
    const nextEnd = text.lineEnd(next);
    return nextEnd >= 0 &&
      !joining.rule(text.decodeLossy(start, end), text.decodeLossy(next, nextEnd));
  };
  return (head) => {
    const { plain, ...format } = single(head) as RecordFormat;
    return { ...format, cut, plain: plain && { ...plain, isWhole } };
  };
}

function findRecordEnd(joining: Joining, text: FileText, start: number): number | Incomplete {
  const joiner = new LineJoiner<FileLine>(joining);
  for (let at = start; !joiner.hasRecord && at < text.bytes.length;) {
    const end = text.lineEnd(at);
    if (end < 0) break;
    joiner.add({ text: text.decodeLossy(at, end), byteCount: end - at, end });
    at = text.nextLine(end);
  }
  if (joiner.first === undefined) return NO_LINE_END;
  const canGrow = text.ending === "more" || text.ending === "growing";
  if (canGrow && !joiner.hasRecord) return NO_NEXT_LINE;
  const lines = joiner.take();
  return (lines.findLast((it) => /[^ \t]/.test(it.text)) ?? lines[0]).end;
}

function toText(text: FileText, start: number, end: number): Uint8Array {
  return Buffer.from(`{"line":${quoteString(text.decode(start, end).replace(RETURNS, "\n"))}}`);
}

function toRaw(text: FileText, start: number, end: number): Uint8Array {
  return Buffer.from(text.chars.slice(start, end).replace(RETURNS, "\n"), "latin1");
}
