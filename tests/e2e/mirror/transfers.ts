// Transfers of a constant sum between two tables, which a reader of the sink checks all the time.

import assert from "node:assert/strict";
import { until } from "../../support/until.ts";
import type { TestMirror } from "../../support/postgres/mirror.ts";
import { waitForEndOfRead } from "./cases.ts";

const ACCOUNTS = 1_300;
const SUM = "select (select sum(n) from a) + (select sum(n) from b)";
/** The sum without rounding, and the number of the last transfer. */
const STATE = `${SUM}, (select max(round) from b)`;

export const ACCOUNT_TABLES = { tables: ["a", "b"] };

type Read = (select: string) => Promise<string[]>;

export async function createAccounts(m: TestMirror): Promise<void> {
  const rows = Array.from({ length: ACCOUNTS }, (_, id) => `(${id}, 0, 0)`);
  for (const table of ACCOUNT_TABLES.tables) {
    await m.from(`create table ${table} (id int primary key, n int, round int);
      insert into ${table} values ${rows}`);
  }
}

/** Small ones, and every tenth larger than a batch. */
export function transfers(first: number, last: number): string {
  return Array.from({ length: last - first + 1 }, (_, i) => {
    const round = first + i;
    const where = `where id < ${round % 10 === 5 ? ACCOUNTS : 1 + round * 37 % 90}`;
    return `begin; update a set n = n - 1, round = ${round} ${where};
      update b set n = n + 1, round = ${round} ${where}; commit`;
  }).join(";");
}

/** Reads until the transfer `last` has arrived. */
export async function checkSums(read: Read, last: number): Promise<void> {
  const sums = new Set<string | undefined>();
  await until(`transfer ${last}`, async () => {
    const [sum, round] = String(await read(STATE)).split(",");
    sums.add(sum);
    return Number(round) === last || undefined;
  }, { everyMs: 2 });
  assert.deepEqual([...sums], ["0"]);
}

/** During a burst, and while the mirror catches up. Call once it is applied. */
export async function checkTransfers(m: TestMirror, read: Read): Promise<void> {
  const count = "select (select count(*) from a) + (select count(*) from b)";
  await until(
    "the first read",
    async () => String(await read(count).catch(String)) === String(2 * ACCOUNTS) || undefined,
    { everyMs: 100 },
  );
  await waitForEndOfRead(m);
  await Promise.all([m.from(transfers(1, 20)), checkSums(read, 20)]);
  await m.whileStopped(() => m.from(transfers(21, 40)));
  await checkSums(read, 40);
}
