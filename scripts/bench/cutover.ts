/** A move from MariaDB to PostgreSQL: `verify` beside a checksum query, and the last step of `cutover` at two sizes. */
import { MysqlMirror } from "../../tests/support/mysql/mirror.ts";
import { TestMysql } from "../../tests/support/mysql/start.ts";
import { isMet } from "../../tests/support/needs/mod.ts";
import { withMirrors } from "../../tests/support/postgres/mirror.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { expectCount } from "./pipelines/job.ts";
import { MissingTool } from "./support/tools.ts";

const SMALL_ROWS = 200_000;
const VERIFIED_ROWS = 1_000_000;
const LARGE_ROWS = 2_000_000;
const CHANGES = 1_000;
const INSERTED_ROWS = 50_000;

/** The key of the row with the number `seq`, by the key's type. A text key rises, which only shortens the load. */
const KEYS = { bigint: "seq", "char(32)": "concat(lpad(hex(seq), 8, '0'), left(md5(seq), 24))" };
const HASH = "left(md5(concat_ws('|', id, customer_id, code, total, quantity, placed, note)), 15)";

type KeyType = keyof typeof KEYS;

class Shop {
  #rows = 0;

  constructor(private readonly mirror: MysqlMirror, private readonly key: KeyType) {}

  /** Grows the source to `rows`, and waits until the target has them. */
  async load(rows: number): Promise<void> {
    const { mirror, key } = this;
    const schemaOf = (time: string): string =>
      `create table customers (id int primary key);
      create table orders (id ${key} primary key, customer_id int not null, code varchar(32), total decimal(12,2),
        quantity int, placed ${time}, note text, foreign key (customer_id) references customers (id))`;
    if (this.#rows === 0) {
      await mirror.from(
        `${schemaOf("datetime")}; insert into customers select seq from seq_0_to_99`,
      );
      await mirror.to(schemaOf("timestamp"));
    }
    while (this.#rows < rows) {
      const last = Math.min(rows, this.#rows + INSERTED_ROWS);
      await mirror.from(`insert into orders select ${KEYS[key]}, seq % 100, md5(seq), seq / 100, 0,
        '2026-01-01' + interval seq second, concat('note ', seq) from seq_${
        this.#rows + 1
      }_to_${last}`);
      this.#rows = last;
    }
    await mirror.apply({ tables: undefined }, { create: false });
    await this.#post("cutover/prepare", rows);
    await mirror.to("vacuum orders");
  }

  /** Returns the seconds of the slower server. */
  async timeChecksum(): Promise<number> {
    const { from, to } = this.mirror;
    return Math.max(
      await secondsOf(() =>
        from(`select sum(cast(conv(${HASH}, 16, 10) as unsigned)) from orders`)
      ),
      await secondsOf(() => to(`select sum(('x' || ${HASH})::bit(60)::bigint) from orders`)),
    );
  }

  timeVerify(): Promise<number> {
    return secondsOf(() => this.#post("verify", this.#rows));
  }

  async timeLastStep(changes: number): Promise<number> {
    const { mirror, key } = this;
    const step = Math.floor(this.#rows / changes);
    await this.#post("cutover/prepare", this.#rows, { incremental: true });
    await mirror.from(`update seq_1_to_${step * changes}_step_${step} straight_join orders
      on id = convert(${KEYS[key]} using utf8mb4) set quantity = quantity + 1`);
    const seconds = await secondsOf(() => this.#post("cutover", changes, { incremental: true }));
    await mirror.post("enable");
    return seconds;
  }

  async #post(action: string, comparedRows: number, body = {}): Promise<void> {
    const { ok, equal, problems, tables } = await this.mirror.post(action, body);
    if (!ok && !equal) throw new Error(`${action} has failed: ${problems}`);
    expectCount(action, tables.at(-1).rows, comparedRows);
  }
}

export const cutover: Bench = {
  name: "cutover",
  title:
    "a move of 7 columns and a foreign key from MariaDB to PostgreSQL; medians of alternating runs",
  async run({ scale, rounds }) {
    if (!await isMet("postgres") || !await isMet("mariadb")) {
      throw new MissingTool("deno task test:install postgres mariadb");
    }
    const scaled = (count: number): number => Math.ceil(count * scale);
    const lines = [["key", "work", "s", "beside", "s", "ratio"]];
    await using server = await TestMysql.start("MariaDB");
    await withMirrors("installed", async (mirrors) => {
      for (const [i, key] of (Object.keys(KEYS) as KeyType[]).entries()) {
        const compare = async (
          ...works: (readonly [string, () => Promise<number>])[]
        ): Promise<void> => {
          const times = works.map((): number[] => []);
          for (let round = 0; round < rounds; round++) {
            for (const [at, [, time]] of works.entries()) times[at]?.push(await time());
          }
          const medians = times.map((it) => percentile(it, 0.5));
          const cells = works.flatMap(([name], at) => [name, format(medians[at]!, 2)]);
          lines.push([key, ...cells, format(medians[0]! / medians[1]!, 2)]);
        };
        await using first = await MysqlMirror.create(
          mirrors,
          server,
          `large${i}`,
          "mysql",
          "postgres",
        );
        await using second = await MysqlMirror.create(
          mirrors,
          server,
          `small${i}`,
          "mysql",
          "postgres",
        );
        const large = new Shop(first, key);
        const small = new Shop(second, key);
        await large.load(scaled(VERIFIED_ROWS));
        await compare([`verify of ${scaled(VERIFIED_ROWS)}`, () => large.timeVerify()], [
          "checksum query",
          () => large.timeChecksum(),
        ]);
        await large.load(scaled(LARGE_ROWS));
        await small.load(scaled(SMALL_ROWS));
        await compare(
          [`last step at ${scaled(LARGE_ROWS)}`, () => large.timeLastStep(scaled(CHANGES))],
          [`at ${scaled(SMALL_ROWS)}`, () => small.timeLastStep(scaled(CHANGES))],
        );
      }
    });
    return lines;
  },
};

async function secondsOf(task: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await task();
  return (performance.now() - start) / 1_000;
}
