/** What the steps for MySQL share of their options. */
import * as z from "zod";
import { type Finding, StepUnavailableError } from "../../../steps/step.ts";
import { parseUrl } from "./url.ts";
import { MYSQL_LIMITS } from "../limits.ts";
import { checkTls } from "../../../steps/tls_option.ts";

export const URL_OPTION: z.ZodString = z.string().regex(/^(mysql|mariadb):\/\//, {
  error: "must be a URL such as mysql://user@host:3306/database",
}).meta({ description: "Connection URL; with a password it must be a reference" });

export function checkOptions(
  { url, username, tls, table }: Readonly<Record<string, unknown>>,
): Finding[] {
  const findings: Finding[] = checkTls(tls, "tls");
  try {
    if (typeof url === "string") parseUrl(url, { username: username?.toString() });
  } catch (error) {
    if (!(error instanceof StepUnavailableError)) throw error;
    findings.push({ severity: "error", path: "url", message: error.message });
  }
  const limit = MYSQL_LIMITS.nameChars;
  const name = typeof table === "string" && table.split(".").find((it) => it.length > limit);
  if (!name) return findings;
  const message = `has a name of ${name.length} characters; the limit is ${limit}`;
  return [...findings, { severity: "error", path: "table", message }];
}
