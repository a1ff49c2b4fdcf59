import { DatabaseSync } from "node:sqlite";
import { sleep } from "../../../lib/base/wait.ts";
import { SQLITE_SINK } from "../../../lib/connectors/sqlite/sink.ts";
import type { Connection } from "../../../lib/databases/sql/dialect.ts";
import type { SqlOptions } from "../../../lib/databases/sql/options.ts";
import { SqlSink } from "../../../lib/databases/sql/sink.ts";
import { SQLITE } from "../../../lib/connectors/sqlite/dialect.ts";
import { sessionOf } from "../../../lib/connectors/sqlite/session.ts";
import type { SqliteColumn } from "../../../lib/connectors/sqlite/table.ts";
import { type StepContext, StepUnavailableError } from "../../../lib/steps/step.ts";
import { patch } from "../mutants/mutant.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";

export const TABLES = ["t0", "t1"];

/** A database behind a network: a transaction can arrive late, also from a dead node, and its answer can be lost. */
export class Database implements Disposable {
  readonly #sqlite = new DatabaseSync(":memory:");
  readonly #random: Random;
  readonly #undo: () => void;
  isFlaky = false;

  /** Until its end, every `sqlite` sink writes to it. */
  constructor(private readonly world: World) {
    this.#random = world.random("database");
    for (const table of TABLES) {
      this.#sqlite.exec(`create table ${table} (stream, n, part, branch);
        create trigger refuse_${table} before insert on ${table} when (new.n + new.part) % 11 = 0
        begin select raise(abort, 'refused'); end`);
    }
    this.#undo = patch(SQLITE_SINK, "create", () => (given, context) => {
      const options = given as SqlOptions;
      return new SqlSink(SQLITE, () => this.#connect(options, context), options, context);
    });
  }

  acceptAll(): void {
    for (const table of TABLES) this.#sqlite.exec(`drop trigger refuse_${table}`);
  }

  /** By `stream#n.part branch`. */
  counts(): Map<string, number> {
    const rows = this.#sqlite.prepare(
      `select stream || '#' || cast(n as integer) || '.' || cast(part as integer) || ' ' || branch as key,
        count(*) as count from (select * from t0 union all select * from t1) group by 1`,
    ).all();
    return new Map(rows.map(({ key, count }) => [String(key), Number(count)]));
  }

  [Symbol.dispose](): void {
    this.#undo();
    this.#sqlite.close();
  }

  #connect(options: SqlOptions, context: StepContext): Connection<SqliteColumn> {
    const [sqlite, random, { time, coverage }] = [this.#sqlite, this.#random, this.world];
    return {
      transaction: async (_signal, body) => {
        const isLate = this.isFlaky && random.chance(0.03);
        const delay = random.between(1, isLate ? 6_000 : 20);
        await new Promise<void>((resolve) => time.after(delay, resolve));
        sqlite.exec("begin");
        const session = sessionOf(sqlite, 0, options, context);
        const result = await body(session).catch((error: Error) => {
          if (/taken partition/.test(error.message)) coverage.count("earlier owners refused");
          sqlite.exec("rollback");
          throw error;
        });
        sqlite.exec("commit");
        await sleep(context.timers, random.between(1, 20));
        if (!this.isFlaky || !random.chance(0.1)) return result;
        coverage.count("answers to commits lost");
        throw new StepUnavailableError("the connection is broken");
      },
      inTurn: (call) => call(),
      reader: () => ({}) as never,
      replace: () => ({}) as never,
      probe: () => Promise.resolve(),
      close: () => Promise.resolve(),
    };
  }
}
