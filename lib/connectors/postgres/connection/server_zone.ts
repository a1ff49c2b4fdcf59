/**
 * A transaction starts in UTC, and notes the time zone that other clients get. A `TimeZone` in the URL replaces
 * both, so nothing is noted then.
 */
import { type ServerSettings, UTC_NAMES } from "../../../steps/options/server_settings.ts";
import type { Target } from "./url.ts";

/** An expression for the noted zone; empty if it is UTC. */
export const SERVER_ZONE = "coalesce(current_setting('conveyor.server_zone', true), '')";

export const ENTER_SERVER_ZONE: string =
  `select set_config('TimeZone', ${SERVER_ZONE}, true) where ${SERVER_ZONE} <> ''`;
export const LEAVE_SERVER_ZONE: string =
  `select set_config('TimeZone', 'UTC', true) where ${SERVER_ZONE} <> ''`;

/** The first statement of a transaction. */
export function noteServerZone({ settings }: Target): string {
  const isInUrl = settings.keys().some((name) => name.toLowerCase() === "timezone");
  return `select set_config('conveyor.server_zone', current_setting('TimeZone'), true)
    where ${!isInUrl} and current_setting('TimeZone') !~* '${UTC_NAMES}'`;
}

/** Returns the zone in which a query or view is read; undefined for UTC. The rows of a table are the same in all. */
export async function chooseZone(
  query: (select: string) => Promise<readonly unknown[]>,
  { serverSettings }: ServerSettings,
): Promise<string | undefined> {
  return serverSettings === false ? undefined : await readServerZone(query) || undefined;
}

/** Empty if it is UTC. */
export async function readServerZone(
  query: (select: string) => Promise<readonly unknown[]>,
): Promise<string> {
  const [found] = await query(`select ${SERVER_ZONE} as zone`) as { readonly zone: string }[];
  return found?.zone ?? "";
}
