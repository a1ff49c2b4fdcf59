import { Buffer, isUtf8 } from "node:buffer";
import type { Millis } from "../../base/mod.ts";
import { toLogText } from "../../formats/lines/log_text.ts";
import { parseSyslog } from "../../formats/syslog/syslog.ts";
import { describeJsonError, isJson, type SourceRecord } from "../../model/record/mod.ts";
import type { Notice, Reporter } from "../../steps/step.ts";
import type { Frame } from "./frames.ts";
import type { Options } from "./options.ts";

export type Content = Pick<SourceRecord, "payload" | "eventTimeMs" | "error">;

const NOT_UTF8: Notice = {
  kind: "count",
  code: "format_doubtful",
  key: "not UTF-8",
  count: 1,
  unit: "record",
  text: "not UTF-8; each invalid byte is written like <0xEB>",
};

/** The result shares no memory with the frame. */
export function toContent(
  { bytes, error }: Frame,
  { format, zone }: Pick<Options, "format" | "zone">,
  nowMs: Millis,
  status: Reporter,
): Content {
  const unchanged = (error?: string): Content => ({ payload: Buffer.from(bytes), error });
  if (error !== undefined || format === "raw") return unchanged(error);
  if (!isUtf8(bytes)) {
    if (format === "text" || format === "syslog") status.report(NOT_UTF8);
    else return unchanged("the message is not UTF-8, as JSON must be; set format to text or raw");
  }
  const text = toLogText(bytes);
  switch (format) {
    case "json":
    case "jsonl":
    case "ndjson":
      if (isJson(text)) return unchanged();
      return unchanged(
        `the line is not JSON: ${describeJsonError(text)}; set format to text or syslog`,
      );
    case "text":
      return { payload: Buffer.from(JSON.stringify({ line: text })) };
    case "syslog": {
      // Python's handler ends each message with a null character.
      const message = parseSyslog(text.endsWith("\0") ? text.slice(0, -1) : text, zone, nowMs);
      const eventTimeMs = message.time === null ? undefined : Date.parse(message.time);
      return { payload: Buffer.from(JSON.stringify(message)), eventTimeMs };
    }
  }
}
