import assert from "node:assert/strict";
import { type DescribedTable, describeTable } from "./table.ts";

function describe(parts: string, nullsZeroDates = false): DescribedTable {
  const source = { sqlName: "d.t", schema: "d", name: "t" };
  const statement =
    `CREATE TABLE \`t\` (${parts}) ENGINE=InnoDB AUTO_INCREMENT=18446744073709551000 COMMENT='(x'`;
  return describeTable(source, statement, {
    nullsZeroDates,
    logsCascades: false,
    idOf: (...names) => names.join("."),
    collations: new Map(),
  });
}

Deno.test("a default stays a value, and a function a function", () => {
  for (
    const [definition, expected] of [
      ["varchar(20) DEFAULT 'curdate()' COMMENT 'on update'", "'curdate()'"],
      ["varchar(20) DEFAULT 'a''),\\\\' /*!80023 INVISIBLE */", "E'a''),\\\\'"],
      ["varchar(20) DEFAULT 0xF09F9880", "'😀'"],
      ["text DEFAULT (_utf8mb4'x')", "'x'"],
      ["int DEFAULT -1", "-1"],
      ["int DEFAULT NULL", undefined],
      ["bit(3) DEFAULT b'101'", "5"],
      ["varbinary(2) DEFAULT x'00ff'", "decode('00ff', 'hex')"],
      ["enum('x','y') NOT NULL", "'x'"],
      ["date DEFAULT (curdate())", "CURRENT_DATE"],
      ["date DEFAULT (curdate() + interval 1 day)", "CURRENT_DATE + INTERVAL '1 day'"],
      [
        "datetime(6) DEFAULT current_timestamp(6) ON UPDATE current_timestamp(6)",
        "LOCALTIMESTAMP(6)",
      ],
      ["timestamp NULL DEFAULT CURRENT_TIMESTAMP", "date_trunc('second', CURRENT_TIMESTAMP)"],
      ["json DEFAULT (json_array())", "'[]'"],
    ]
  ) {
    const { table } = describe(`\`c\` ${definition}`);
    assert.equal(table.columns[0]?.default?.text, expected);
    assert.deepEqual(table.gaps, []);
  }
});

Deno.test("what has no equal is named", () => {
  const { table } = describe(
    `\`a\` int DEFAULT (sleep(1)), \`g\` point NOT NULL, SPATIAL KEY \`s\` (\`g\`),
    CONSTRAINT \`c\` CHECK ((\`a\` > 0)) /*!80016 NOT ENFORCED */, KEY \`e\` (((\`a\` / 2)))`,
  );
  assert.deepEqual([...table.indexes, ...table.constraints], []);
  assert.deepEqual(table.gaps.map((it) => it.what), [
    "default of column a",
    "spatial index s",
    "check c",
    "index e",
  ]);
});

Deno.test("a date that can arrive as null is not required", () => {
  const parts =
    "`a` date NOT NULL, `b` datetime NOT NULL DEFAULT '0000-00-00 00:00:00', `c` int NOT NULL";
  assert.deepEqual(describe(parts).table.columns.map((it) => it.isNotNull), [true, false, true]);
  const { table } = describe(parts, true);
  assert.deepEqual(table.columns.map((it) => it.isNotNull), [false, false, true]);
  assert.equal(table.gaps.length, 2);
});

Deno.test("no index refuses a long value, and a unique prefix stays one", () => {
  const { table } = describe(
    `\`s\` varchar(255), \`l\` longtext, KEY \`a\` (\`s\`(191)), KEY \`b\` (\`l\`(9)),
    KEY \`c\` (\`s\` DESC,\`l\`(9)), UNIQUE KEY \`d\` (\`s\`(9)), UNIQUE KEY \`e\` (\`l\`) USING HASH`,
  );
  assert.deepEqual(table.indexes.map(({ body }) => body.text), [
    'btree ("s")',
    'hash ("l")',
    'btree ("s" DESC, substr("l", 1, 9))',
    'btree (substr("s", 1, 9))',
    'btree (md5("l"))',
  ]);
});

Deno.test("a counter keeps its digits, and a foreign key its parent and actions", () => {
  const { table, sequences } = describe(`\`id\` bigint(20) unsigned NOT NULL AUTO_INCREMENT,
    CONSTRAINT \`f\` FOREIGN KEY (\`id\`) REFERENCES \`o\`.\`p\` (\`x\`) ON DELETE SET NULL`);
  assert.deepEqual(sequences[0]?.counter, { value: 18446744073709551000n, isUsed: false });
  assert.deepEqual(table.foreignKeys, [
    {
      name: "f",
      columns: ["id"],
      parent: "o.p",
      parentColumns: ["x"],
      suffix: " on delete set null",
      isValidated: true,
      hasUnloggedAction: true,
    },
  ]);
});
