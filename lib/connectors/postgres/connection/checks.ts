/** What `validate` finds in the options of the source and the sink. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { type Finding, StepUnavailableError } from "../../../steps/step.ts";
import { isUnixSocket, parseUrl } from "./url.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import { asksForTls, checkTls } from "../../../steps/tls_option.ts";

export const URL_OPTION: z.ZodString = z.string().regex(/^postgres(ql)?:\/\//, {
  error: "must be a URL such as postgres://user@host:5432/database",
}).meta({ description: "Connection URL; with a password it must be a reference" });

export const TLS_ON_SOCKET: string =
  "has no effect, since PostgreSQL uses no TLS on a Unix socket; remove it, or connect to a host";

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
    ...checkUrl(url, tls),
    ...checkTls(tls, "tls"),
    ...checkTable("table", table),
    ...listed.flatMap((name, i) => checkTable(`tables[${i}]`, name)),
  ];
}

function checkUrl(url: unknown, tls: unknown): Finding[] {
  try {
    if (typeof url !== "string") return [];
    const { servers } = parseUrl(url, () => undefined);
    const isUnused = asksForTls(tls) && servers.every(isUnixSocket);
    return isUnused ? [{ severity: "error", path: "tls", message: TLS_ON_SOCKET }] : [];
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
