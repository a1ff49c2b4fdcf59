/** A connection is in UTC, with a mode of its own. The SQL of a user can run with the settings that other clients get. */
import type { ServerSettings } from "../../../steps/options/server_settings.ts";
import { PermanentError, type StepStatus } from "../../../steps/step.ts";
import type { Client } from "./database.ts";
import { quoteText } from "./quote.ts";

export const UTC = "+00:00";
/** The SQL modes that change the result of a query, and that a connection does not keep. */
const RESULT_MODES =
  /NO_UNSIGNED_SUBTRACTION|REAL_AS_FLOAT|PAD_CHAR_TO_FULL_LENGTH|HIGH_NOT_PRECEDENCE|EMPTY_STRING_IS_NULL|ORACLE/;

/** The warnings of a `group_concat` that is cut, and of a result that becomes null for its size. */
const TOO_LONG: readonly number[] = [1260, 1301];

export async function setZone({ execute }: Client, zone: string): Promise<void> {
  await execute(`set time_zone = ${quoteText(zone)}`);
}

/** Returns the setting of the server that can change a result, unless the options state whether it applies. */
export function findUnstatedSetting(
  { server: { zone, mode } }: Client,
  { serverSettings }: ServerSettings,
): string | undefined {
  if (serverSettings !== undefined) return undefined;
  if (zone !== undefined) return `the time zone ${zone.name}`;
  const [found] = RESULT_MODES.exec(mode) ?? [];
  return found && `the mode ${found}`;
}

/** Call before a query or view is read. Returns whether the session has left UTC. */
export async function applyServerSettings(
  client: Client,
  { serverSettings }: ServerSettings,
): Promise<boolean> {
  if (serverSettings === false) return false;
  const { zone, mode } = client.server;
  // That mode changes no result. It only refuses queries, which have run without it before.
  const modes = mode.split(",").filter((it) => it !== "ONLY_FULL_GROUP_BY");
  await client.execute(
    `set sql_mode = ${quoteText(modes.join())}, time_zone = ${quoteText(zone?.setting ?? UTC)}`,
  );
  return zone !== undefined;
}

/**
 * Call right after the last row of a query or view. The server cuts or replaces values with only a warning. Throws
 * PermanentError for a value that exceeds a limit.
 */
export async function passOnWarnings(
  { rows }: Client,
  subject: string,
  status: StepStatus,
): Promise<void> {
  const warnings = (await rows("show warnings")).filter(([level]) => level !== "Note");
  const [, , cut] = warnings.find(([, code]) => TOO_LONG.includes(Number(code))) ?? [];
  if (cut !== undefined) {
    throw new PermanentError(
      `MySQL has cut a value of ${subject}: ${cut}; raise max_allowed_packet, or select less`,
    );
  }
  for (const [code, [first]] of Map.groupBy(warnings, ([, code]) => Number(code))) {
    status.report({
      kind: "warning",
      code: "database_setup",
      key: `warning ${code} of ${subject}`,
      text: `MySQL warns of ${subject}: ${first?.[2]} [${code}]`,
    });
  }
}
