import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { seededRng, STEP_LIMITS } from "../../../base/mod.ts";
import { jsonTextOf } from "./binary_json.ts";
import { Bytes, Undecodable } from "./bytes.ts";
import { toLogged } from "./columns.ts";
import { EventReader } from "./events.ts";
import { GtidSet } from "./gtids.ts";
import { type Position, POSITION_FORMAT } from "./position.ts";
import { readRows } from "./rows.ts";
import { columnHash, idOf, limit, withRenamedColumns, withRenamedTable } from "./stable_ids.ts";
import { parseStatement } from "./statements.ts";
import { readTableMap } from "./table_map.ts";

const rng = seededRng(40);
const below = (count: number) => Math.floor(rng.next() * count);
const hex = (text: string) => Buffer.from(text.replaceAll(" ", ""), "hex");
const SOURCE = "0123456789abcdef".repeat(2);

Deno.test("a set of GTIDs has what was added, in any order and after encoding", () => {
  for (let round = 0; round < 100; round++) {
    const numbers = Array.from({ length: below(20) }, () => BigInt(1 + below(25)));
    const set = numbers.reduce(
      (it, number) => it.with({ source: SOURCE, number }),
      GtidSet.parse("")!,
    );
    for (const copy of [GtidSet.parse(String(set))!, GtidSet.decode(new Bytes(set.encode()))!]) {
      assert.equal(String(copy), String(set));
      for (let number = 1n; number <= 26n; number++) {
        assert.equal(
          copy.contains(GtidSet.parse("")!.with({ source: SOURCE, number })),
          numbers.includes(number),
        );
      }
    }
  }
  assert.equal(
    String(GtidSet.parse("0-1-5,\n2-1-9")!.with({ source: "0", server: 7, number: 6n })),
    "0-7-6,2-1-9",
  );
  assert.equal(GtidSet.parse("01234567-89ab-cdef-0123-456789abcdef:1-5:tag:1"), undefined);
});

Deno.test("a position fits, and loses only its key and then its GTIDs", () => {
  for (let round = 0; round < 40; round++) {
    const sources = Array.from(
      { length: below(2) * below(2_000) },
      (_, i) => String(i).padStart(32, "0"),
    );
    const position: Position = {
      ...{
        server: 2 ** 32 - 1,
        run: "zzzzzzzzzz.1000",
        lsn: 2n ** 52n,
        listed: 2 ** 32 - 1,
        prepared: 2n ** 52n,
      },
      gtids: GtidSet.parse(
        sources.map((it) => `${it.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")}:7`).join(),
      )!,
      last: { lsn: 2n ** 52n, checksum: 2 ** 32 - 1, count: below(1e7) },
      aliases: Array.from(
        { length: below(11) },
        () => [below(2 ** 24), below(2 ** 24), below(2 ** 24)],
      ),
      tables: [...new Set(Array.from({ length: below(140) }, () => below(2 ** 24)))].sort((a, b) =>
        a - b
      ),
      copy: { table: "16777215 zzzzzzz", after: ["ä\n".repeat(below(20_000))] },
      isRereading: true,
    };
    const bytes = POSITION_FORMAT.encode(position);
    assert(bytes.length <= STEP_LIMITS.changePositionBytes);
    const decoded = POSITION_FORMAT.decode(bytes)!;
    assert.deepEqual({ ...decoded, gtids: 0, copy: 0 }, { ...position, gtids: 0, copy: 0 });
    if (decoded.copy?.after.length) assert.deepEqual(decoded, position);
    else if (decoded.gtids !== undefined) {
      assert.equal(String(decoded.gtids), String(position.gtids));
    }
    assert.equal(POSITION_FORMAT.decode(bytes.subarray(1 + below(20))), undefined);
  }
});

Deno.test("statements that can change rows are distinguished from those that cannot", () => {
  const kinds = (statement: string, session = {}) => {
    const { writesRows, effects } = parseStatement(statement, { database: "d", ...session });
    return writesRows
      ? "written"
      : effects.map((it) =>
        "table" in it ? `${it.kind} ${it.table.schema}.${it.table.name}` : it.kind
      ).join();
  };
  for (
    const [statement, expected] of Object.entries({
      "/* a */ TRUNCATE `x`.`a``b`": "truncate x.a`b",
      "alter table t add index (a, b), algorithm = inplace": "kept d.t,kept d.t",
      "alter table t add `default` decimal(5,2) default null comment 'not null'": "added d.t",
      "create unique index i on t (a)": "reindexed d.t",
      "alter table t drop index `PRIMARY`": "reindexed d.t",
      "alter table t add partition_no int not null": "added d.t",
      "alter table t alter a drop default": "lostDefault d.t",
      "alter table t modify a int": "altered d.t",
      "alter table t drop tablespace_id": "altered d.t",
      "alter table t reorganize partition p into (partition p values in (1, 2))":
        "repartitioned d.t",
      "alter table t add constraint p primary key (a)": "altered d.t",
      "alter table t convert to character set utf8mb4": "altered d.t",
      "alter ignore table t add unique (a)": "replaced d.t",
      "/*!50100 alter table t */ drop partition p": "replaced d.t",
      "alter table t exchange partition p with table x.u": "replaced d.t,replaced x.u",
      "alter table t change a b int": "renamedColumns d.t,altered d.t",
      "set statement lock_wait_timeout = 1 for rename table a to b, c to a":
        "renamed d.a,renamed d.c",
      "DROP TABLE IF EXISTS `a`,`b` /* generated by server */": "replaced d.a,replaced d.b",
      "create or replace table t (a int)": "replaced d.t",
      "drop temporary table t": "",
      "grant select on t to u": "",
      "drop database if exists d": "droppedSchema",
      "-- x\nupdate t set a = 1": "written",
    })
  ) assert.equal(kinds(statement), expected, statement);
  const escaped = String.raw`alter table t add d text comment 'C:\', drop x, comment 'n'`;
  assert.equal(kinds(escaped, { sqlMode: 1 << 20 }), "added d.t,altered d.t,kept d.t");
  assert.equal(kinds("truncate t", { hasTemporaryTables: true }), "replaced d.t");
});

Deno.test("ids follow renames, and a name that is used again has another", () => {
  const [a, b] = ["a", "b"].map(columnHash) as [number, number];
  const swapped = withRenamedColumns([], 1, [["a", "b"], ["b", "A"]], 1n);
  assert.deepEqual([idOf(swapped, 1, a), idOf(swapped, 1, b)], [b, a]);
  const moved = withRenamedTable(withRenamedColumns([], 1, [["a", "b"]], 1n), 1, 2, 2n);
  assert.deepEqual([
    idOf(moved, 2),
    idOf(moved, 2, b),
    idOf(moved, 1) === 1,
    idOf(moved, 2, a) === a,
  ], [1, a, false, false]);
  assert.deepEqual(limit([...moved, ...moved, ...moved], 10).dropped, [1]);
});

Deno.test("a year has a sign bit only in the logs of newer servers", () => {
  // (y year, n int, u int unsigned)
  const mapWith = (signs: string) =>
    hex(`016400 017400 03 0d0303 00 07 0101${signs} 0406 0179 016e 0175`);
  for (const [version, signs] of [[80_019, "40"], [90_600, "a0"]] as const) {
    const { columns } = readTableMap(mapWith(signs), { isMariaDb: false, version });
    assert.deepEqual(columns.slice(1).map((it) => it.isUnsigned), [false, true]);
  }
});

Deno.test("damaged bytes are undecodable, and cause no other error", () => {
  // (id int, v varchar(9), d decimal(5,2), j json, e enum('a'))
  const map = hex(
    "016400 017400 05 030ff6f5fe 07 2400 0502 04 f701 1e 010100 02012d 040b 026964 0176 0164 016a 0165 0a012d 0603010161",
  );
  const json = hex("00 0100 1600 0b00 0100 020c00 61 0200 0a00 050100 040100");
  const rows = Buffer.concat([hex("05 1f 00 07000000 0178 800122 17000000"), json, hex("01")]);
  const read = (map: Buffer, body: Buffer) => {
    const columns = readTableMap(map, { isMariaDb: false, version: 90_600 }).columns.map((it) =>
      toLogged(it, { name: "utf8mb4", maxBytes: 4 })
    );
    const layout = { columns, places: columns.map((_, i) => i), identity: [] };
    return readRows({ type: "rows", op: "insert", tableId: 1, body, isCompressed: false }, layout)
      .images;
  };
  assert.deepEqual(read(map, rows), [["7", "x", "1.34", '{"a": [1, true]}', "a"]]);
  const damage = (bytes: Buffer) => {
    const copy = Buffer.from(bytes);
    for (let count = below(3); count >= 0; count--) copy[below(copy.length)] = below(256);
    return below(4) === 0 ? copy.subarray(0, below(copy.length)) : copy;
  };
  for (let round = 0; round < 1_500; round++) {
    const event = Buffer.from(
      Array.from({ length: below(80) }, () => below(3) === 0 ? below(256) : 0),
    );
    event[4] = [2, 4, 15, 19, 27, 30, 33, 35, 38, 162, 165][below(11)]!;
    for (
      const attempt of [
        () => read(damage(map), rows),
        () => read(map, damage(rows)),
        () => jsonTextOf(damage(json)),
        () => new EventReader().read(event),
        () =>
          parseStatement(
            String(damage(Buffer.from("alter table `a`.b change c d int, rename to e"))),
            { database: "" },
          ),
      ]
    ) {
      try {
        attempt();
      } catch (error) {
        if (!(error instanceof Undecodable)) throw error;
      }
    }
  }
});
