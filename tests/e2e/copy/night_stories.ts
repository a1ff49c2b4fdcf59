// What happens between two nights to a folder, and to a database.

import { gzipSync } from "node:zlib";
import { join } from "@std/path";
import { pick } from "./seeded_files.ts";
import { assertSameRows, type Story, type World } from "./seeded_nights.ts";

/** `isSafe`: the backup has all its rows, so it may be removed. `hasCopy`: further rows would make it overlap another. */
type InputFile = { name: string; text: string; isSafe: boolean; hasCopy: boolean };

/** The table has no key, so every repeat shows. */
export async function folderStory({ client, rng, folder }: World): Promise<Story> {
  const files = new Set<InputFile>();
  const expected: string[] = [];
  let nameCount = 0;
  const path = (name: string) => join(folder, "in", name);
  const newName = (old = "") =>
    `${pick(rng, ["a", "m", "z"])}${nameCount++}.csv${old.endsWith(".gz") ? ".gz" : ""}`;
  const save = ({ name, text }: InputFile) =>
    Deno.writeFile(
      path(name),
      name.endsWith(".gz") ? gzipSync(text) : new TextEncoder().encode(text),
    );
  const grow = async (file: InputFile, count = 1 + Math.floor(4 * rng.next())) => {
    for (let i = 0; i < count; i++) {
      const row = `${expected.length},note ${expected.length}`;
      expected.push(row);
      file.text += `${row}\n`;
    }
    file.isSafe = false;
    files.add(file);
    await save(file);
    return file.name;
  };
  const arrive = (count?: number) =>
    grow({ name: newName(), text: "id,note\n", isSafe: false, hasCopy: false }, count);
  const withOne =
    (fits: (file: InputFile) => boolean, change: (file: InputFile) => Promise<unknown>) =>
    async () => {
      const file: InputFile | undefined = pick(rng, [...files].filter(fits));
      return file && `${file.name} ${await change(file) ?? file.name}`;
    };
  await Deno.mkdir(path(""));
  await arrive();
  return {
    args: ["in/*", client.location, "--into", "sales"],
    events: {
      arrive,
      grow: withOne((it) => !it.hasCopy, grow),
      rename: withOne(
        Boolean,
        (it) => Deno.rename(path(it.name), path(it.name = newName(it.name))),
      ),
      deliver: withOne(Boolean, (it) => Deno.remove(path(it.name)).then(() => save(it))),
      compress: withOne((it) => it.name.endsWith(".csv"), async (it) => {
        await Deno.remove(path(it.name));
        it.name += ".gz";
        await save(it);
      }),
      copy: withOne(
        Boolean,
        (it) => grow({ ...Object.assign(it, { hasCopy: true }), name: newName() }, 0),
      ),
      remove: withOne(
        (it) => it.isSafe,
        (it) => Deno.remove(path(it.name)).then(() => files.delete(it)),
      ),
    },
    addMany: () => arrive(12_000),
    targets: () => ["sales"],
    onBackup: () => files.forEach((it) => it.isSafe = true),
    check: async () =>
      assertSameRows("sales", await client.run("select id, note from sales"), expected),
  };
}

/** The database is both source and target. */
export async function databaseStory(
  { client: { run, location, types }, rng }: World,
): Promise<Story> {
  const columns = new Map([
    ["src_orders", ["id", "updated_at", "note"]],
    ["src_days", ["id", "day", "note"]],
    ["src_events", ["id", "note"]],
    ["src_settings", ["id", "note"]],
  ]);
  const orders = columns.get("src_orders")!;
  let id = 1;
  let hour = 0;
  const time = (minutes = 0) =>
    `'${
      new Date(Date.UTC(2026, 0, 1, hour, minutes)).toISOString().slice(0, 19).replace("T", " ")
    }'`;
  const today = () => `${time().slice(0, 11)}'`;
  const some = () => `id % 3 = ${Math.floor(3 * rng.next())} and id < 1000`;
  const create = (name: string) =>
    `create table ${name} (id bigint primary key, updated_at ${types.timestamp}, note text);
     insert into ${name} values (1, ${time()}, 'first')`;
  await run(`${create("src_orders")};
    create table src_days (id bigint primary key, day date, note text); insert into src_days values (1, ${today()}, 'a');
    create table src_events (id bigint primary key, note text); insert into src_events values (1, 'a');
    create table src_settings (id bigint, note text); insert into src_settings values (1, 'a'), (1, 'a');
    create table digits (n int); insert into digits values ${
    Array.from({ length: 12 }, (_, i) => `(${i})`)
  }`);
  const addOrder = (at: string) =>
    run(`insert into src_orders (id, updated_at, note) values (${++id}, ${at}, 'n${id}')`);
  return {
    args: [
      location,
      location,
      ..."--table src_* --cursor updated_at --cursor day --cursor src_events=id --overlap 1h".split(
        " ",
      ),
      "--into",
      "to_${record.metadata.table}",
    ],
    events: {
      insert() {
        hour += 9;
        return addOrder(time());
      },
      late: () => addOrder(time(-30)),
      undated: () => addOrder("null"),
      update: () =>
        run(`update src_orders set note = 'u${++id}', updated_at = ${time()} where ${some()}`),
      day: () =>
        run(`update src_days set note = 'u${++id}', day = ${today()} where ${some()};
          insert into src_days values (${-id}, ${today()}, 'n')`),
      event: () => run(`insert into src_events values (${++id}, 'n')`),
      setting: () =>
        run(
          `delete from src_settings where ${some()}; insert into src_settings values (${++id}, 'n')`,
        ),
      add() {
        orders.push(`c${++id}`);
        return run(
          `alter table src_orders add column c${id} varchar(9) default ${
            pick(rng, ["'basic'", "null"])
          }`,
        );
      },
      async rename() {
        if (orders.length === 3) return;
        await run(`alter table src_orders rename column ${orders.pop()} to c${++id}`);
        orders.push(`c${id}`);
      },
      drop: async () =>
        orders.length > 3 && await run(`alter table src_orders drop column ${orders.pop()}`),
      table() {
        columns.set(`src_t${++id}`, ["id", "updated_at", "note"]);
        return run(create(`src_t${id}`));
      },
    },
    addMany: () =>
      run(`insert into src_orders (id, updated_at, note)
        select ${
        ++id * 10_000
      } + 400 * a.n + 20 * b.n + c.n, ${time()}, 'many' from digits a, digits b, digits c`),
    targets: () => [...columns.keys()].map((name) => `to_${name}`),
    async check() {
      for (const [name, list] of columns) {
        assertSameRows(
          name,
          await run(`select ${list} from to_${name}`),
          await run(`select ${list} from ${name}`),
        );
      }
    },
  };
}
