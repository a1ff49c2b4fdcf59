/** Paths of fields, such as `customer.email`, and what `validate` says about other notations. */
import { formatName } from "../../base/config/mod.ts";
import type { Finding } from "../step.ts";

/** The whole payload instead of a field. */
export const PAYLOAD = ".";

/** Of CEL, JSONPath, jq and JSON Pointer. */
const OTHER_NOTATION = /^record\.json\b|^\$[.[]|^[./]|\[(\d*|\*|["'].*["'])\]|(^|\.)\*(\.|$)/;

/** A backslash in front says that what looks like another notation is the name of a field. */
export function fieldPath(written: string): string {
  const rest = written.slice(1);
  return written.startsWith("\\") && OTHER_NOTATION.test(rest) ? rest : written;
}

/** `written` is the value of `option`, or a reference. */
export function checkPath(option: string, written: unknown): Finding[] {
  if (typeof written !== "string" || written.startsWith("\\")) return [];
  if (!OTHER_NOTATION.test(written)) return [];
  const path = (written.startsWith("/") ? written.replaceAll("/", ".") : written)
    .replace(/^record\.json\b|^\$/, "")
    .replaceAll(/\[["'](.*?)["']\]/g, ".$1")
    .replaceAll(/\[(\d*|\*)\]/g, "")
    .split(".").filter((part) => !/^(\*|\d*)$/.test(part)).join(".");
  const remedy = path === "" ? "names with dots, such as customer.email" : path;
  const lists = /\[\d+\]/.test(written) ? ", which means all items of the list" : "";
  const message = `${written} is not a path; write ${remedy}${lists}, or \\${written} if a field ` +
    "has that name";
  return [{ severity: "error", path: option, message }];
}

/** For the option `fields`. */
export function checkFields({ fields }: Readonly<Record<string, unknown>>): Finding[] {
  if (!Array.isArray(fields)) return [];
  return fields.flatMap((field, i) => checkPath(`fields[${i}]`, field));
}

/** For a key of a map, which may be the whole payload. */
export function checkKey(key: string, parent = ""): Finding[] {
  return key === PAYLOAD ? [] : checkPath(parent + formatName(key), key);
}
