// Jobs that hide data, judged in their targets and in what they print.

import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { join } from "@std/path";
import { copy, jobFolder, once, read, start, writeManifest } from "../../support/jobs.ts";
import { sqliteTarget } from "../copy/sqlite_target.ts";
import { openPair, openPostgres } from "../sync/pair.ts";

const SHOP = `create table customer (id integer primary key, email text, phone integer);
  create table staff (id integer primary key, email text);
  insert into customer values (1, 'ann@x.org', 5551234); insert into staff values (1, 'bob@x.org')`;
const SOURCE = `source: { sqlite: { path: shop.db, tables: ["*"], sync: true } }`;
const TABLE = "${record.metadata.table}";
const CARD = "4111111111111111";

const hmac = (value: string) => createHmac("sha256", "key").update(value).digest("hex");

async function openShop() {
  const folder = await jobFolder({ secret: "key" });
  const source = sqliteTarget(join(folder.path, "shop.db"));
  await source.run(SHOP);
  return { ...folder, source, target: sqliteTarget(join(folder.path, "bi.db")) };
}

Deno.test("a sync masks columns by their table, and stops before it writes a renamed one", async () => {
  await using pair = await openPair(openPostgres, openPostgres);
  const { source, target } = pair;
  await source.run(SHOP);
  await Deno.writeTextFile(join(pair.folder, "secret"), "key");
  const flags = (column: string) => [
    `--mask=customer.${column}=hash`,
    "--mask=customer.phone=stars:2",
    "--mask-secret=file:secret",
  ];
  await pair.sync(0, ...flags("email"));
  const masked = [`1,${hmac("ann@x.org")},*****34`];
  assert.deepEqual(await target.run("select * from customer"), masked);
  await pair.assertEqual("select * from staff");

  await source.run("insert into staff values (2, 'eve@x.org')");
  assert.match((await pair.sync(0, ...flags("email"))).out, /^staff: 1 added/m);

  await source.run("alter table customer rename email to contact; delete from staff");
  const { err } = await pair.sync(1, ...flags("email"));
  assert.match(err, /--mask: table customer has no column email/);
  assert.deepEqual(await target.run("select * from customer"), masked);
  assert.deepEqual(await target.run("select count(*) from staff"), ["2"]);

  await pair.sync(0, ...flags("contact"));
  assert.deepEqual(await target.run("select * from customer"), [`1,*****34,${hmac("ann@x.org")}`]);
});

Deno.test("a mask or an exclusion that matches nothing is refused before the first write", async () => {
  await using shop = await openShop();
  const cases: [flags: string[], code: number, error: RegExp][] = [
    [["--mask", "custmer.email=stars"], 1, /names no table .*did you mean customer/],
    [["--mask", "customer.emial=stars"], 1, /has no column emial; did you mean email/],
    [["--mask", "ssn=stars"], 1, /no table has a column ssn/],
    [["--mask", "customer.email=hash"], 2, /add --mask-secret.*sha256\(\)/],
    [["--mask", "customer.email=hash", "--mask-secret", "env:S"], 1, /must not be empty.*sha256\(/],
    [["--exclude", "customers"], 1, /--exclude: customers matches no table; did you mean customer/],
    [["--exclude", "customer_*"], 1, /customer_\* matches no table, but customer is similar/],
    [["--exclude", "customer.email"], 1, /to leave out a column, use --exclude-column/],
  ];
  for (const [flags, code, error] of cases) {
    for (const mode of [[], ["--sync"]]) {
      const ended = await copy(shop.path, ["shop.db", "bi.db", ...mode, ...flags], {
        env: { S: "" },
      });
      assert.match(ended.err, error);
      assert.equal(ended.code, code);
      assert.deepEqual(await shop.target.tables(), []);
    }
  }
  const fine = ["--exclude", "tmp_*", "--table", "staff", "--exclude", "customer"];
  assert.equal((await copy(shop.path, ["shop.db", "bi.db", ...fine])).code, 0);
  assert.deepEqual(await shop.target.tables(), ["staff"]);
});

Deno.test("a table that gains a column stops, and the others are synced", async () => {
  await using shop = await openShop();
  const sync = (clear: string) =>
    copy(shop.path, ["shop.db", "bi.db", "--sync", "--mask=customer.email=stars", clear]);
  assert.equal((await sync("--mask=customer.id,phone=clear")).code, 0);
  await shop.source.run("alter table customer add ssn default '078-05'; delete from staff");
  const { code, err } = await sync("--mask=customer.id,phone=clear");
  assert.equal(code, 1);
  assert.match(err, /neither masked nor listed as clear: ssn; add --mask customer\.ssn=stars/);
  assert.deepEqual(await shop.target.run("select * from customer"), ["1,*********,5551234"]);
  assert.deepEqual(await shop.target.run("select * from staff"), []);
});

Deno.test("a table stops at a new column with a name like that of a masked one", async () => {
  for (const mode of [["--sync"], ["--cursor=id", "--data-dir=state"]]) {
    await using shop = await openShop();
    const run = (...flags: string[]) =>
      copy(shop.path, ["shop.db", "bi.db", ...mode, "--mask=customer.email=stars", ...flags]);
    await shop.source.run("alter table customer add work_email");
    assert.equal((await run()).code, 0);
    await shop.source.run(`alter table customer rename email to email_old;
      alter table customer add email; insert into customer (id, email_old) values (2, 'eve@x.org');
      insert into staff values (2, 'joe@x.org')`);
    const { code, err } = await run();
    assert.match(err, /new column email_old, .* add --mask customer\.email_old=stars/);
    assert.equal(code, 1);
    assert.doesNotMatch(await read(shop.path, "bi.db"), /(ann|eve)@x/);
    assert.deepEqual(await shop.target.run("select count(*) from staff"), ["2"]);
    const mended = await run("--mask=customer.email_old=stars");
    assert.equal(mended.code, 0, mended.err);
    const last = "select email_old from customer where id = 2";
    assert.deepEqual(await shop.target.run(last), ["*********"]);
  }
});

Deno.test("a name in fields is refused when one of two tables loses it", async () => {
  const sinks = [
    `sqlite: { path: bi.db, table: "${TABLE}", create: true }`,
    `file: { path: "lake/${TABLE}.csv", format: csv }`,
    `file: { path: "lake/${TABLE}.parquet", format: parquet }`,
    `file: { path: "lake/${TABLE}.xlsx", format: xlsx, replace: true }`,
  ];
  for (const sink of sinks) {
    await using shop = await openShop();
    // A workbook is written whole, so it cannot be the target of a sync.
    const source = sink.includes("replace") ? SOURCE.replace(", sync: true", "") : SOURCE;
    await writeManifest(shop.path, `${source}, steps: [{ mask: [email, ssn] }], sink: { ${sink} }`);
    assert.equal((await once(shop.path)).code, 0);
    await shop.source.run("alter table customer rename email to EMAIL");
    assert.equal((await once(shop.path)).code, 0);
    await shop.source.run("alter table customer rename EMAIL to contact");
    const { code, err } = await once(shop.path);
    assert.match(err, /table customer has lost email, which stage mask masks/, sink);
    assert.equal(code, 1);
    for (const file of ["bi.db", "lake/customer.csv", "lake/customer.parquet"]) {
      assert.doesNotMatch(await read(shop.path, file), /@x\.org|contact/);
    }
  }
});

Deno.test("the target shows a lost field behind a rename, but not one that a step makes", async () => {
  const sink = `sink: { sqlite: { path: bi.db, table: "${TABLE}", create: true } }`;
  const steps =
    `steps: [{ set: { login: "'x'" } }, { mask: [email, login] }, { rename: { email: masked } }]`;
  await using shop = await openShop();
  await writeManifest(shop.path, `${SOURCE}, ${steps}, ${sink}`);
  for (const _ of [1, 2]) assert.equal((await once(shop.path)).code, 0);
  await shop.source.run("alter table customer rename email to contact");
  assert.match((await once(shop.path)).err, /table customer has lost email/);
  assert.doesNotMatch(await read(shop.path, "bi.db"), /@x\.org/);
});

Deno.test("a masked key stays out of the list of loads, and is refused with stars", async () => {
  await using folder = await jobFolder({ secret: "key" });
  const source = sqliteTarget(join(folder.path, "shop.db"));
  const target = sqliteTarget(join(folder.path, "bi.db"));
  await source.run(`create table login (email text primary key, n integer not null);
    insert into login values ('ann@x.org', 1), ('bob@x.org', 2)`);
  const load = (...flags: string[]) =>
    copy(folder.path, ["shop.db", "bi.db", "--cursor=n", "--data-dir=state", ...flags]);
  assert.match((await load("--mask=login.email=stars")).err, /email is in the key of table login/);
  const flags = ["--mask=login.email=hash", "--mask-secret=file:secret"];
  assert.equal((await load(...flags)).code, 0);
  await source.run("insert into login values ('eve@x.org', 3)");
  assert.match((await load(...flags)).out, /1 accepted/);
  assert.deepEqual(await target.run("select n from login order by 1"), ["1", "2", "3"]);
  assert.doesNotMatch(await read(folder.path, "bi.db"), /@x\.org/);
});

Deno.test("a list of loads leaves its target when a mask hides its cursor", async () => {
  await using folder = await jobFolder();
  const source = sqliteTarget(join(folder.path, "shop.db"));
  const target = sqliteTarget(join(folder.path, "bi.db"));
  await source.run(`create table t (id integer primary key, born text not null);
    insert into t values (1, '1980-01-01')`);
  const load = (...flags: string[]) =>
    copy(folder.path, ["shop.db", "bi.db", "--cursor=born", "--data-dir=state", ...flags]);
  assert.equal((await load()).code, 0);
  for (const id of [2, 3]) {
    await source.run(`insert into t values (${id}, '199${id}-01-01')`);
    assert.match((await load("--mask=t.born=stars")).out, /1 accepted/);
    assert.deepEqual(await target.run("select * from conveyor_loads"), []);
  }
});

Deno.test("a table that inherits a masked column is refused, and loses an excluded one", async () => {
  await using pair = await openPair(openPostgres, openPostgres);
  await pair.source.run(`create table users (id int primary key, email text);
    create table users_2024 () inherits (users); insert into users_2024 values (1, 'kid@x.org')`);
  const { err } = await pair.sync(1, "--mask=users.email=stars");
  assert.match(err, /table users_2024 inherits email from users, but is not masked/);
  await pair.sync(0, "--mask=users*.email=stars");
  assert.deepEqual(await pair.target.run("select * from users_2024"), ["1,*********"]);
  await pair.sync(0, "--exclude-column=users.email");
  assert.deepEqual(await pair.target.run("select * from users_2024"), ["1"]);
});

Deno.test("one of several files that renames a masked column is refused", async () => {
  await using folder = await jobFolder({
    "in/1.csv": "id,email\n1,ann@x.org\n",
    "in/2.csv": "id,contact\n2,bob@x.org\n",
    "raw.csv": "1,ann@x.org\n2,bob@x.org\n",
  });
  const flags = ["out.db", "--into=t", "--mask=t.email=stars"];
  const { code, err } = await copy(folder.path, [
    "in/*.csv",
    ...flags,
    "--read=allowMissingColumns=true",
  ]);
  assert.match(err, /2\.csv lacks the masked column email of in\/1\.csv, and has contact/);
  assert.equal(code, 1);
  const headless = await copy(folder.path, ["raw.csv", ...flags]);
  assert.match(headless.err, /the first row, "\*\*\*", has values/);
  assert.doesNotMatch(await read(folder.path, "out.db"), /@x\.org/);
});

Deno.test("a name in fields that starts with a table is refused", async () => {
  await using shop = await openShop();
  const sink = `sink: { sqlite: { path: bi.db, table: "${TABLE}", create: true } }`;
  await writeManifest(shop.path, `${SOURCE}, steps: [{ mask: [customer.email] }], ${sink}`);
  const { code, err } = await once(shop.path);
  assert.match(err, /customer\.email in `fields` is a path.*columns: \[customer\.email\]/);
  assert.deepEqual([code, await shop.target.tables()], [1, []]);
});

Deno.test("a copy masks the columns of files and queries", async () => {
  await using shop = await openShop();
  await Deno.writeTextFile(join(shop.path, "people.csv"), "id;E-Mail\n1;ann@x.org\n");
  const inputs = [
    ["people.csv", "--mask", "people.e-mail=stars"],
    ["shop.db", "--query", 'select id, email as "E-Mail" from customer', "--mask", "E-Mail=stars"],
  ];
  for (const [from = "", ...flags] of inputs) {
    const { code, err } = await copy(shop.path, [from, "out.csv", "--replace", ...flags]);
    assert.equal(code, 0, err);
    assert.equal(await read(shop.path, "out.csv"), "id,E-Mail\n1,*********\n");
  }
  const { code, err } = await copy(shop.path, ["people.csv", "new.csv", "--mask", "ssn=stars"]);
  assert.match(err, /--mask: the input has no column ssn/);
  assert.deepEqual([code, await read(shop.path, "new.csv")], [1, ""]);
});

const FAILING = [
  `{"id":1,"qty":"many","card":"${CARD}","name":"Ann"}`,
  `{"id":2,"qty":"1","card":"${CARD}x","name":"Ann"}`,
  `{"id":3,"qty":"1","card":"${CARD}","name":"Ann"`,
  `{"id":4,"qty":"1","card":"1","full_name":"Ann","e_mail":"ann@x.org"}`,
].join("\n") + "\n";
const STEPS = `steps: [{ set: { qty: int(record.json.qty), last: int(record.json.card) % 10 } },
  { rename: { name: owner } }, { mask: [card, owner, email] }]`;

async function assertKeptWhole(folder: string): Promise<void> {
  const letters = (await read(folder, "rejects.jsonl")).trim().split("\n").map((it) =>
    JSON.parse(it)
  );
  assert.deepEqual(letters.slice(0, 2).map(({ payload }) => payload.card), [CARD, `${CARD}x`]);
  assert.equal(atob(letters[2].payload_base64), FAILING.split("\n")[2]);
}

Deno.test("a warning about a masked column quotes none of its values", async () => {
  await using folder = await jobFolder({ "in.csv": "id,born\n1,03/04/1980\n" });
  const { code, err } = await copy(folder.path, ["in.csv", "out.db", "--mask", "born=stars"]);
  assert.equal(code, 0);
  assert.doesNotMatch(err, /1980/);
});

Deno.test("a record that fails before its mask is printed without the hidden values", async () => {
  await using folder = await jobFolder({ "in.jsonl": FAILING });
  const sink = "sink: { file: out.jsonl }";
  await writeManifest(folder.path, `source: { file: in.jsonl }, ${STEPS}, ${sink}`);
  const { code, out, err } = await once(folder.path);
  assert.equal(code, 3);
  assert.match(out, /4 dead/);
  assert.doesNotMatch(out + err, /4111|Ann|ann@/);
  assert.match(
    err,
    /in\.jsonl:1: .*\n {2}\{"id":1,"qty":"\*\*\*","card":"\*\*\*","name":"\*\*\*"\}/,
  );

  assert.equal((await once(folder.path, ["--rejects", "-"])).code, 2);
  assert.equal((await once(folder.path, ["--rejects", "rejects.jsonl"])).code, 3);
  await assertKeptWhole(folder.path);
});

Deno.test("the dead letters of standard input keep their hidden values in a private file", async () => {
  await using folder = await jobFolder();
  await writeManifest(folder.path, `source: { file: "-" }, ${STEPS}, sink: { file: out.jsonl }`);
  const job = start(folder.path, []);
  await job.write(FAILING);
  await job.close();
  const { code, err } = await job.ended;
  assert.equal(code, 3);
  assert.doesNotMatch(err, /4111|Ann|ann@/);
  const [, path = ""] = /4 dead letters added to ([^;]+);/.exec(err) ?? [];
  assert.equal((await Deno.stat(path)).mode! & 0o777, 0o600);
  assert.match(await Deno.readTextFile(path), new RegExp(CARD));
  await Deno.remove(path);
});

Deno.test("a dlq that posts gets no hidden value, and the job keeps the whole records", async () => {
  const posts: string[] = [];
  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (it) => {
    posts.push(`${[...it.headers]} ${await it.text()}`);
    return new Response(null, { status: 204 });
  });
  await using folder = await jobFolder({ "in.jsonl": FAILING });
  const dlq = `dlq: { sink: { http: { url: "http://127.0.0.1:${server.addr.port}/" } } }`;
  const spec = `source: { file: in.jsonl }, ${STEPS}, sink: { file: out.jsonl }, ${dlq}`;
  await writeManifest(folder.path, spec);
  assert.equal((await once(folder.path, ["--rejects", "rejects.jsonl"])).code, 3);
  assert.match(posts.join(), /"id":1.*"id":2/s);
  assert.doesNotMatch(posts.join(), /4111|Ann|ann@/);
  await assertKeptWhole(folder.path);
});
