/**
 * MySQL, unlike MariaDB, passes a `timestamp` through a view or derived table as a local time. In the hour that
 * repeats when the clocks go back, that loses which instant it was.
 */
import { PermanentError } from "../../../steps/step.ts";
import type { NamedColumn } from "../columns/result_columns.ts";
import type { Client } from "../connection/database.ts";
import type { Server } from "../connection/link.ts";
import { quoteText } from "../connection/quote.ts";
import { setZone, UTC } from "../connection/session_settings.ts";

export type Result = {
  /** Such as `the query`. */
  readonly subject: string;
  readonly columns: readonly (readonly [expression: string, type: Pick<NamedColumn, "family">])[];
  /** Returns a statement that selects `list` from the rows. */
  readonly selectOf: (list: string) => string;
};

/** The steps by which zones set their clocks back, in seconds. */
const SHIFTS = [1_800, 3_600, 7_200];

export function losesRepeatedHours({ isMariaDb, zone }: Server): boolean {
  return !isMariaDb && zone !== undefined && !/^[+-]/.test(zone.setting);
}

const REMEDY = "select its unix_timestamp(), or set serverSettings: false to read in UTC";

/**
 * For a session in the server's zone. If the result has such values, and is otherwise the same in UTC, the session
 * returns to UTC, where they are exact. Returns whether it has stayed in the zone. Throws PermanentError if neither
 * gives the exact result.
 */
export async function avoidRepeatedHours(
  client: Client,
  result: Result,
): Promise<boolean> {
  const { zone } = client.server;
  const times = result.columns.filter(([, { family }]) => family === "timestamp").map(([it]) => it);
  if (zone === undefined || !losesRepeatedHours(client.server) || times.length === 0) return true;
  const isRepeated = times.flatMap((it) =>
    SHIFTS.map((shift) =>
      `from_unixtime(unix_timestamp(${it}) + ${shift}) = from_unixtime(unix_timestamp(${it}))`
    )
  ).join(" or ");
  const summarize = async (localOf: (time: string) => string): Promise<readonly unknown[]> => {
    const values = result.columns.map(([it]) =>
      times.includes(it) ? `cast(${localOf(it)} as datetime(6))` : it
    );
    const digest = `crc32(concat_ws(',', ${values.map((it) => `ifnull(crc32(${it}), -1)`)}))`;
    const [row = []] = await client.rows(
      result.selectOf(`sum(${isRepeated}) repeated, sum(${digest}) checksum`),
    );
    return row;
  };
  // An earlier call can have returned the session to UTC.
  await setZone(client, zone.setting);
  const [count, checksum] = await summarize((it) => it);
  if (Number(count) === 0) return true;
  await setZone(client, UTC);
  const [, inUtc] = await summarize((it) =>
    `ifnull(convert_tz(${it}, '${UTC}', ${quoteText(zone.setting)}), ${it})`
  );
  if (inUtc === checksum) return false;
  await setZone(client, zone.setting);
  throw new PermanentError({
    text: `${count} rows of ${result.subject} have a timestamp in an hour that repeats in ` +
      `${zone.name}, which MySQL gives as the first of the two; ${REMEDY}`,
    options: [["serverSettings", "false"]],
  });
}
