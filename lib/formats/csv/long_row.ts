/** Finds the end of a row that is too large to be kept, so that the lines of its values never become rows. */
import { STEP_LIMITS } from "../../base/mod.ts";
import { DoubtError, type TextParts } from "../file_text.ts";
import type { Dialect } from "./csv_row.ts";

type State = "start" | "unquoted" | "quoted" | "closed";

/** See `RecordFormat.measureLong`. */
export async function measureLongRow(
  parts: TextParts,
  { delimiter, quote, escape }: Dialect,
  isFinal: boolean,
  line: number,
): Promise<number | undefined> {
  let state = "start" as State;
  let isEscaped = false;
  let length = 0;
  for await (const part of parts) {
    for (let at = 0; at < part.length; at++) {
      const char = part[at];
      if (isEscaped) isEscaped = false;
      else if (char === escape) {
        isEscaped = true;
        if (state === "start") state = "unquoted";
      } else if (state === "quoted") state = char === quote ? "closed" : state;
      else if (char === "\n" || char === "\r") return length + at;
      else if (char === delimiter) state = "start";
      // A doubled quote closes the value and opens it again.
      else if (char === quote && state !== "unquoted") state = "quoted";
      else if (state === "closed" && char !== " " && char !== "\t") throw unknownEnd(line);
      else if (state === "start" && char !== " ") state = "unquoted";
    }
    length += part.length;
  }
  if (isFinal && state === "quoted") throw unknownEnd(line);
  return isFinal ? length : undefined;
}

function unknownEnd(line: number): DoubtError {
  return new DoubtError({
    text: `line ${line} has a quote that is not closed within ${STEP_LIMITS.sourceRecordBytes} ` +
      "bytes, the limit of a record, so the lines after it can be rows or a value; correct it, or " +
      "set quote: none if quotes are plain text",
    options: [["quote", "none"]],
  });
}
