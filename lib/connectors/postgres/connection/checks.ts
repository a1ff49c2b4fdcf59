/** What `validate` finds in the options of the source and the sink. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { type Finding, StepUnavailableError } from "../../../steps/step.ts";
import { parseUrl } from "./url.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import { checkTls } from "../../../steps/tls_option.ts";

export const URL_OPTION: z.ZodString = z.string().regex(/^postgres(ql)?:\/\//, {
  error: "must be a URL such as postgres://user@host:5432/database",
}).meta({ description: "Connection URL; with a password it must be a reference" });

/** PostgreSQL cuts longer names off without an error. */
export function isTooLong(name: string): boolean {
  const limit = POSTGRES_LIMITS.nameBytes;
  // A UTF-16 unit has at most 3 bytes.
  return 3 * name.length > limit && Buffer.byteLength(name) > limit;
}

export function checkOptions(
  { url, tls, table, tables }: Readonly<Record<string, unknown>>,
): Finding[] {
  const listed = Array.isArray(tables) ? tables : [];
  return [
    ...checkUrl(url),
    ...checkTls(tls, "tls"),
    ...checkTable("table", table),
    ...listed.flatMap((name, i) => checkTable(`tables[${i}]`, name)),
  ];
}

function checkUrl(url: unknown): Finding[] {
  try {
    if (typeof url === "string") parseUrl(url, () => undefined);
    return [];
  } catch (error) {
    if (!(error instanceof StepUnavailableError)) throw error;
    return [{ severity: "error", path: "url", message: error.message }];
  }
}

function checkTable(path: string, table: unknown): Finding[] {
  const name = typeof table === "string" ? table.split(".").find(isTooLong) : undefined;
  if (name === undefined) return [];
  const message = `has a name of ${Buffer.byteLength(name)} bytes, and PostgreSQL cuts names off ` +
    `after ${POSTGRES_LIMITS.nameBytes}; use a shorter one`;
  return [{ severity: "error", path, message }];
}
