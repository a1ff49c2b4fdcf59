/** Likely mistakes in the options of the sink. */
import { withoutCompression } from "../../../formats/compression.ts";
import { checkOutput } from "../../../steps/options/output_options.ts";
import type { Finding } from "../../../steps/step.ts";

export function checkStream(path: unknown): Finding[] {
  if (path !== "-" && path !== "/dev/stdout") return [];
  const file = path === "-" ? ", or ./- for a file with this name" : "";
  const message = `${path} is not standard output here; write stdout: {} for that${file}`;
  return [{ severity: "error", path: "path", message }];
}

/** Only a sink that writes one whole file can write a workbook. Any other writes JSON lines, with a warning. */
export function formatOf(
  { format, path, replace, requireEmpty }: Readonly<Record<string, unknown>>,
): unknown {
  const isWorkbook = /\.xlsx$/i.test(String(path)) && (replace === true || requireEmpty === true);
  return format ?? (isWorkbook ? "xlsx" : /\.parquet$/i.test(String(path)) ? "parquet" : "jsonl");
}

export function checkFormat(written: Readonly<Record<string, unknown>>): Finding[] {
  const [path, format] = [withoutCompression(String(written.path)), formatOf(written)];
  const findings = checkOutput(written, format);
  const whole = ["replace", "requireEmpty"].find((name) => written[name] === true);
  for (const name of whole ? ["maxBytes", "every", "keep"] : []) {
    const message = `has no effect with ${whole}, which writes one file; remove it`;
    if (name in written) findings.push({ severity: "error", path: name, message });
  }
  const warn = (
    message: string,
  ): Finding[] => [...findings, { severity: "warning", path: "path", message }];
  if (format === "csv" && !("delimiter" in written) && /\.(tsv|tab)$/i.test(path)) {
    return warn(
      'names a file with tabs, but the sink writes commas; set delimiter: tab, or delimiter: ","',
    );
  }
  const [extension] =
    /\.(csv|tsv|xlsx?|ods|parquet|avro|orc|arrow|feather|xml|sql|sqlite3?|db|zip)$/i.exec(path) ??
      [];
  if (format !== "jsonl" || extension === undefined) return findings;
  const remedy = /sv$/i.test(extension)
    ? `set format: csv${/t/i.test(extension) ? " and delimiter: tab" : ""}, or `
    : /xlsx/i.test(extension)
    ? "set format: xlsx, or "
    : "";
  return warn(
    `ends with ${extension}, but the sink writes JSON lines; ${remedy}name the file .jsonl`,
  );
}
