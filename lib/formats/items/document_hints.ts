/** Names the option for a file that is one JSON value with its records in a list. */
import { type Message, STEP_LIMITS } from "../../base/mod.ts";
import { type DetectFormat, FileError, type FileText, type RecordFormat } from "../file_text.ts";
import { firstObjectIn } from "../json/json_format.ts";
import type { FormatOptions } from "../read_options.ts";
import { ItemScanner } from "./item_scanner.ts";

const LINES_NAME = /\.(jsonl|ndjson)(\.\w+)?$/i;
const LIST_OF_OBJECTS = /"\s*:\s*\[\s*\{/;

export function withDocumentHints(detect: DetectFormat, options: FormatOptions): DetectFormat {
  return (head, detected) => {
    const format = detect(head, detected);
    const extent = format && firstObjectIn(head);
    if (format === undefined || extent === undefined) return format;
    const remedy = remedyFor(head);
    const hasList = LIST_OF_OBJECTS.test(head.chars);
    const warnOfList = (): void => {
      if (!options.detectTypes || !hasList || LINES_NAME.test(options.name ?? "")) return;
      const text = `a whole JSON document is one record; ${remedy.text}`;
      options.notices?.onWarning("format_doubtful", { ...remedy, text });
    };
    if (extent === "longer") return watchingLimit(format, remedy, options, warnOfList);
    warnOfList();
    return format;
  };
}

function remedyFor({ bytes }: FileText): Message {
  const scanner = new ItemScanner(undefined);
  scanner.scan(bytes);
  const [first] = scanner.lists;
  const example = first === undefined ? "its path" : `its path, such as ${first}`;
  return {
    text: `to read the items of a list in it, set items to ${example}`,
    options: [["items", first]],
  };
}

/** The first value of the file can exceed the size of a record. The first pass of a job then refuses the file. */
function watchingLimit(
  format: RecordFormat,
  remedy: Message,
  options: FormatOptions,
  onWithinLimit: () => void,
): RecordFormat {
  let isFirst = true;
  const text = `has a JSON document above ${STEP_LIMITS.sourceRecordBytes} bytes, the limit of ` +
    `a record; ${remedy.text}`;
  return {
    ...format,
    cut(part, start) {
      const cut = format.cut(part, start);
      if (!isFirst) return cut;
      if (part.ending === "limit" && !("payload" in cut)) {
        if (options.isFirstPass) throw new FileError({ ...remedy, text });
        options.notices?.onWarning("format_doubtful", { ...remedy, text });
      } else if ("waitsFor" in cut) return cut;
      else onWithinLimit();
      isFirst = false;
      return cut;
    },
  };
}
