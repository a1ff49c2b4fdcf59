/** The option `headers` of the sink. */
import * as z from "zod";
import { formatName } from "../../base/config/mod.ts";
import type { Finding, Written } from "../../steps/step.ts";

export const HEADER_NAME = /^[!-9;-~]+$/;

export const HEADERS_OPTION = z.record(
  z.string(),
  z.string().regex(/^[^\r\n]*$/, { error: "must be one line" }),
  { error: "must be a map of headers" },
).optional().meta({
  description: "Headers of every message; they replace metadata with the same name",
});

export function checkHeaders({ headers = {} }: Written): Finding[] {
  return Object.entries(headers as object).flatMap(([name, value]): Finding[] => {
    const message = findError(name, value);
    if (message === undefined) return [];
    return [{ severity: "error", path: `headers.${formatName(name)}`, message }];
  });
}

function findError(name: string, value: unknown): string | undefined {
  if (!HEADER_NAME.test(name)) {
    return "is not the name of a header; use ASCII without spaces and colons";
  }
  if (name.toLowerCase() === "nats-msg-id") {
    return "is the same for all messages, so the server would drop them as duplicates; remove it";
  }
  if (typeof value !== "string" || !value.includes("${")) return undefined;
  return "has ${…}, which is not evaluated in a header; write a fixed value, or a reference such as { env: NAME }";
}
