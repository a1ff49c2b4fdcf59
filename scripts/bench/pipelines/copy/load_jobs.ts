/** A file into a new PostgreSQL table. */
import { join } from "@std/path";
import { FIELDS, writeCsv } from "../csv_to_sql.ts";
import type { Job } from "../job.ts";
import { writeParquet } from "./order_files.ts";
import { psqlCopy, startDatabase, TABLE } from "./postgres.ts";
import { conveyorCopy, peer, pgloader, sling } from "./programs.ts";
import { checked, postgresTarget } from "./targets.ts";

const TYPES = ["id=int64", "net=decimal(9,2)", "at=timestamp"].flatMap((it) => ["--type", it]);
const PGLOADER_CSV = [
  "--type=csv",
  `--field=${FIELDS.join()}`,
  "--with=skip header = 1",
  "--with=fields terminated by ','",
];

export const loadJob: Job = {
  name: "load",
  title: "CSV into a new PostgreSQL table",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = await writeCsv(join(dir, "orders.csv"), count);
    const database = await startDatabase();
    const { url, client } = database;
    const undetected = [input, url, "--read", "detectTypes=false", ...TYPES];
    const runs = new Map([
      ...checked(postgresTarget(client), count, [
        ...conveyorCopy([input, url]),
        ...conveyorCopy(undetected, ", no detection"),
        ...sling(dir, { file: input }, { url, table: "public.orders" }),
      ]),
      ...checked(postgresTarget(client, TABLE), count, [
        ...peer("psql \\copy", psqlCopy(url, "from", input)),
        ...pgloader(dir, [...PGLOADER_CSV, input, `${url}&tablename=orders`]),
      ]),
    ]);
    return { runs, [Symbol.asyncDispose]: database[Symbol.asyncDispose] };
  },
};

export const loadParquetJob: Job = {
  name: "load_parquet",
  title: "Parquet into a new PostgreSQL table",
  records: 1_000_000,
  async prepare(dir, count) {
    const input = await writeParquet(dir, count);
    const csv = join(dir, "orders.csv");
    const database = await startDatabase();
    const { url, client } = database;
    const psql = peer("psql \\copy from CSV", psqlCopy(url, "from", csv));
    const runs = new Map([
      ...checked(postgresTarget(client), count, conveyorCopy([input, url])),
      ...checked(postgresTarget(client, TABLE), count, psql),
    ]);
    return { runs, [Symbol.asyncDispose]: database[Symbol.asyncDispose] };
  },
};
