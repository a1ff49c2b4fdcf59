/** Writes records as one JSON list, with an item on each line. */
import { Buffer } from "node:buffer";
import { isJson, RecordError } from "../../model/record/mod.ts";
import { compress, type FormatOutput, type Parts, splitLines, toLines } from "../output.ts";

export const JSON_LIST_OUTPUT: FormatOutput = {
  extension: ".json",
  contentType: "application/json",
  isBinary: false,
  load: (options) =>
    Promise.resolve(() => ({
      accept({ text }) {
        if (!isJson(text)) {
          throw new RecordError("the payload is not JSON, so a list cannot have it");
        }
      },
      acceptCells: () => true,
      encode: (parts) => compress(toList(parts), options),
    })),
};

async function* toList(parts: Parts): AsyncGenerator<Buffer> {
  let isEmpty = true;
  for await (const lines of toLines(parts)) {
    if (lines.length === 0) continue;
    yield Buffer.from(`${isEmpty ? "[" : ","}\n${splitLines(lines).join(",\n")}`);
    isEmpty = false;
  }
  yield Buffer.from(isEmpty ? "[]\n" : "\n]\n");
}
