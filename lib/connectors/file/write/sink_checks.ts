/** Likely mistakes in the options of the sink. */
import { withoutCompression } from "../../../formats/compression.ts";
import { outputFormatOf } from "../../../formats/output_names.ts";
import { checkOutput } from "../../../steps/options/output_options.ts";
import type { Finding } from "../../../steps/step.ts";

const UNWRITTEN = /\.(xls|ods|avro|orc|arrow|feather|xml|sql|sqlite3?|db|zip)$/i;

export function checkStream(path: unknown): Finding[] {
  if (path !== "-" && path !== "/dev/stdout") return [];
  const file = path === "-" ? ", or ./- for a file with this name" : "";
  const message = `${path} is not standard output here; write stdout: {} for that${file}`;
  return [{ severity: "error", path: "path", message }];
}

export function checkFormat(written: Readonly<Record<string, unknown>>): Finding[] {
  const path = withoutCompression(String(written.path));
  const format = outputFormatOf(path, written);
  const findings = checkOutput(written, format);
  const whole = ["replace", "requireEmpty"].find((name) => written[name] === true);
  for (const name of whole ? ["maxBytes", "every", "keep"] : []) {
    const message = `has no effect with ${whole}, which writes one file; remove it`;
    if (name in written) findings.push({ severity: "error", path: name, message });
  }
  const [extension] = UNWRITTEN.exec(path) ?? [];
  if (written.format !== undefined || extension === undefined) return findings;
  const message =
    `ends with ${extension}, which the sink cannot write; name the file .jsonl, .csv ` +
    "or .parquet, or set format";
  return [...findings, { severity: "error", path: "path", message }];
}
