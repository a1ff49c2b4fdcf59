/** The last step of `cutover` beside `verify`, for a mirror that is prepared. */
import { isMet } from "../../tests/support/needs/mod.ts";
import { withMirrors } from "../../tests/support/postgres/mirror.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { expectCount } from "./pipelines/job.ts";
import { MissingTool } from "./support/tools.ts";

const ROWS = 1_000_000;
const SCHEMA = `
  create table customers (id serial primary key, name varchar(50) not null);
  create table orders (id bigserial primary key, customer_id int not null references customers,
    code text not null unique, total int not null check (total >= 0), placed timestamptz not null default now());
  create index on orders (customer_id, placed);
  insert into customers (name) select 'customer ' || i from generate_series(1, 100) i`;

export const cutover: Bench = {
  name: "cutover",
  title:
    "cutover of a table with a sequence, two indexes, a check and a foreign key; medians of alternating runs",
  async run({ scale, rounds }) {
    if (!await isMet("postgres")) throw new MissingTool("on Debian: apt-get install postgresql");
    const rows = Math.ceil(ROWS * scale);
    const verifies: number[] = [];
    const cutovers: number[] = [];
    await withMirrors("installed", async (mirrors) => {
      const mirror = await mirrors.create("move");
      const secondsOf = async (action: string) => {
        const start = performance.now();
        const { ok, equal, problems, tables } = await mirror.post(action);
        if (!ok && !equal) throw new Error(`${action} has failed: ${problems}`);
        if (tables.length > 0) expectCount(action, tables.at(-1).rows, rows);
        return (performance.now() - start) / 1_000;
      };
      await mirror.from(`${SCHEMA}; insert into orders (customer_id, code, total)
        select 1 + i % 100, md5(i::text), i from generate_series(1, ${rows}) i`);
      await mirror.apply({ tables: ["customers", "orders"] });
      await secondsOf("cutover/prepare");
      for (const run of [mirror.from, mirror.to]) await run("vacuum analyze");
      for (let round = 0; round < rounds; round++) {
        verifies.push(await secondsOf("verify"));
        cutovers.push(await secondsOf("cutover"));
        await mirror.to(
          "alter table orders alter id drop default, alter placed drop default; select setval('orders_id_seq', 1)",
        );
        await mirror.post("enable");
        await secondsOf("cutover/prepare");
      }
    });
    const verify = percentile(verifies, 0.5);
    const last = percentile(cutovers, 0.5);
    return [
      ["rows", "cutover s", "verify s", "ratio"],
      [rows, last, verify, last / verify].map((value, i) => format(value, i === 0 ? 0 : 2)),
    ];
  },
};
