/** A connection is in UTC, with a mode of its own. The SQL of a user can run with the settings that other clients get. */
import {
  type ServerSettings,
  warnOfMode,
  warnOfZone,
} from "../../../steps/options/server_settings.ts";
import type { StepStatus } from "../../../steps/step.ts";
import type { Client } from "./database.ts";
import { quoteText } from "./quote.ts";

export const UTC = "+00:00";
/** The SQL modes that change the result of a query, and that a connection does not keep. */
const RESULT_MODES =
  /NO_UNSIGNED_SUBTRACTION|REAL_AS_FLOAT|PAD_CHAR_TO_FULL_LENGTH|HIGH_NOT_PRECEDENCE|EMPTY_STRING_IS_NULL|ORACLE/;

export async function setZone({ execute }: Client, zone: string): Promise<void> {
  await execute(`set time_zone = ${quoteText(zone)}`);
}

/** Call before a query or view is read. Returns whether the session has left UTC. */
export async function applyServerSettings(
  client: Client,
  { serverSettings }: ServerSettings,
  subject: string,
  status: StepStatus,
): Promise<boolean> {
  const { zone, mode } = client.server;
  if (serverSettings === undefined) {
    const [lost] = RESULT_MODES.exec(mode) ?? [];
    if (zone !== undefined) warnOfZone(status, subject, zone.name);
    if (lost !== undefined) warnOfMode(status, subject, lost);
  }
  if (!serverSettings) return false;
  // That mode changes no result. It only refuses queries, which have run without it before.
  const modes = mode.split(",").filter((it) => it !== "ONLY_FULL_GROUP_BY");
  await client.execute(
    `set sql_mode = ${quoteText(modes.join())}, time_zone = ${quoteText(zone?.setting ?? UTC)}`,
  );
  return zone !== undefined;
}

/** Call right after the last row of a query or view. The server cuts or replaces values with only a warning. */
export async function passOnWarnings(
  { rows }: Client,
  subject: string,
  status: StepStatus,
): Promise<void> {
  const warnings = (await rows("show warnings")).filter(([level]) => level !== "Note");
  for (const [code, [first]] of Map.groupBy(warnings, ([, code]) => Number(code))) {
    status.report({
      kind: "warning",
      code: "database_setup",
      key: `warning ${code} of ${subject}`,
      text: `MySQL warns of ${subject}: ${first?.[2]} [${code}]`,
    });
  }
}
