/**
 * Binds a period for MySQL. No literal is right for both a `timestamp` and a `datetime` unless the session is in the
 * job's time zone, which the server need not know. So the type of the compared column chooses the literal.
 */
import { bindPeriod, type Operand } from "../../../databases/tables/period_parameters.ts";
import { tokensOf } from "../../../databases/tables/statement.ts";
import type { Boundaries, Boundary } from "../../../steps/options/period.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { Client } from "../connection/database.ts";
import { quoteText, syntaxOf } from "../connection/quote.ts";
import { UTC } from "../connection/session_settings.ts";

/** What the values of a column mean. `utc` is a `datetime` that holds times in UTC. */
export type Clock = "instant" | "local" | "utc" | "date";

/** Returns the clocks of the columns with this name, which is in lower case. */
export type FindClocks = (name: string) => readonly Clock[];

const CLOCKS: ReadonlyMap<string, Clock> = new Map([
  ["timestamp", "instant"],
  ["datetime", "local"],
  ["date", "date"],
]);

/** No zone has set its clocks back by more. */
const OVERLAP_SECS = 3 * 3_600;

export function clockOf(family: string): Clock | undefined {
  return CLOCKS.get(family);
}

/** Looks the compared columns up in all tables that the query names. */
export async function bindQuery(
  client: Client,
  query: string,
  period: Boundaries | undefined,
): Promise<string> {
  const syntax = syntaxOf(client.server);
  // Without a period, it only refuses a parameter.
  if (period === undefined) return bindPeriod(query, period, syntax, String);
  const names = [...new Set(tokensOf(query, syntax).map(({ text }) => unquote(text)))]
    .filter((it) => /^[^'"]*[\p{L}\d][^'"]*$/u.test(it)).map(quoteText);
  const columns = await client.rows(`select lower(column_name), data_type
    from information_schema.columns
    where table_name in (${names}) and table_schema in (database(), ${names})`);
  const hasInstants = columns.some(([, type]) => clockOf(String(type)) === "instant");
  const findClocks: FindClocks = (name) =>
    columns.flatMap(([it, type]) => it === name ? clockOf(String(type)) ?? "local" : []);
  return await bindCondition(client, query, period, findClocks, hasInstants ? undefined : "local");
}

/** `fallback` is for an operand without a known column. Throws PermanentError if the clock of an operand is not certain. */
export async function bindCondition(
  client: Client,
  sql: string,
  period: Boundaries | undefined,
  findClocks: FindClocks,
  fallback: Clock | undefined,
): Promise<string> {
  const nearOverlap = new Set<Boundary>();
  for (const boundary of Object.values(period ?? {})) {
    if (await isNearOverlap(client, boundary)) nearOverlap.add(boundary);
  }
  return bindPeriod(sql, period, syntaxOf(client.server), (boundary, operand) => {
    if (operand === undefined) return `'${boundary.local}'`;
    const clock = chooseClock(operand, findClocks, fallback);
    const isAmbiguous = clock === "instant" && nearOverlap.has(boundary);
    return isAmbiguous ? compareInstants(boundary, operand) : literalOf(boundary, clock);
  });
}

function chooseClock(
  { sql, words }: Operand,
  findClocks: FindClocks,
  fallback: Clock | undefined,
): Clock {
  const names = words.filter((_, i) => words[i + 1] !== "(" && words[i + 1] !== ".");
  const [clock = fallback, other] = new Set(names.map(unquote).flatMap(findClocks));
  if (clock !== undefined && other === undefined) return clock;
  throw new PermanentError(
    `the period is compared with ${sql}, which can be a timestamp or a local time; compare it ` +
      "with one column of a table, or write ${int(period.start)} and unix_timestamp()",
  );
}

function literalOf({ epochMs, local }: Boundary, clock: Clock): string {
  switch (clock) {
    case "instant":
      return `from_unixtime(${epochMs / 1_000})`;
    case "local":
      return `'${local}'`;
    case "utc":
      return `'${formatUtc(epochMs)}'`;
    case "date":
      return `'${local.slice(0, "2026-03-01".length)}'`;
  }
}

/** MySQL compares a `timestamp` as a local time, which can occur twice. This form is exact, but uses no index. */
function compareInstants({ epochMs }: Boundary, { sql }: Operand): string {
  return `(case sign(unix_timestamp(${sql}) - ${epochMs / 1_000}) when 0 then ${sql}
    when 1 then timestamp '1000-01-01 00:00:00' else timestamp '9999-01-01 00:00:00' end)`;
}

async function isNearOverlap({ server, rows }: Client, { epochMs }: Boundary): Promise<boolean> {
  const { zone } = server;
  if (zone === undefined) return false;
  const [before, after] = [-OVERLAP_SECS, OVERLAP_SECS].map((secs) =>
    `convert_tz('${formatUtc(epochMs + secs * 1_000)}', '${UTC}', ${quoteText(zone.setting)})`
  );
  const [[secs] = []] = await rows(`select timestampdiff(second, ${before}, ${after})`);
  return Number(secs) !== 2 * OVERLAP_SECS;
}

function formatUtc(epochMs: number): string {
  return new Date(epochMs).toISOString().replace("T", " ").replace("Z", "");
}

function unquote(name: string): string {
  return name.replace(/^`(.*)`$/s, "$1");
}
