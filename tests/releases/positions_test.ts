// Positions of sources as releases store them. Never change these bytes.

import assert from "node:assert/strict";
import { finish } from "../../lib/base/mod.ts";
import { existsSync } from "node:fs";
import { join } from "@std/path";
import * as binlog from "../../lib/connectors/mysql/binlog/position.ts";
import { decodeFilePosition, decodePending } from "../../lib/connectors/file/file_position.ts";
import { POLL_OPTIONS } from "../../lib/connectors/http/poll/poll_options.ts";
import { digestOf, findSeen, PollPositions } from "../../lib/connectors/http/poll/poll_position.ts";
import { PollStates } from "../../lib/connectors/http/poll/poll_state.ts";
import * as kafka from "../../lib/connectors/kafka/position.ts";
import * as postgres from "../../lib/databases/tables/cursor.ts";
import * as changes from "../../lib/connectors/postgres/replication/position.ts";
import * as nats from "../../lib/connectors/nats/position.ts";
import * as redis from "../../lib/connectors/redis/position.ts";
import * as s3 from "../../lib/connectors/s3/position.ts";
import { DIR, includes, RELEASES } from "./release.ts";
import { decodeSaved, POSITIONS_FILE, type SavedPosition } from "./released_positions.ts";

const bytesOf = (text: string) => Uint8Array.from(text, (char) => char.charCodeAt(0));

Deno.test("a position of the file source of 0.3.0 can be read", () => {
  const text = '{"v":2,"base":"100","mark":[3,7],"file":[1,2,4,5],"settled":true,"open":6,' +
    '"detected":";","failed":8}';
  assert.deepEqual(decodeFilePosition({ sequence: 142n, position: bytesOf(text) }), {
    base: 100n,
    mark: { offset: 42, lineBreaks: 3, checksum: 7 },
    file: { inode: 1, size: 2, modifiedMs: 4, changedMs: 5 },
    ...{ isSettled: true, openBytes: 6, detected: ";", failedOptions: 8 },
  });
});

Deno.test("a position of the kafka source of 0.3.0 can be read", () => {
  const text = '{"version":2,"topic":"a","topicId":"b","lostCount":1,' +
    '"start":{"offset":"2","partitionCount":3}}';
  assert.deepEqual(kafka.decodePosition(bytesOf(text)), {
    ...{ topic: "a", topicId: "b", lostCount: 1 },
    start: { offset: "2", partitionCount: 3 },
  });
});

Deno.test("a position of the postgres source of 0.3.0 can be read", () => {
  const text =
    '{"at":{"v":1,"name":"orders","oid":"1","files":["2",null]},"at":"2026-12-26","id":"7"}';
  assert.deepEqual(postgres.decodePosition(bytesOf(text), ["at", "id"], []), {
    cursor: ["2026-12-26", "7"],
    origin: { name: "orders", oid: "1", files: ["2", null] },
  });
});

Deno.test("a position of the postgres_changes source of 0.3.0 can be read", () => {
  const text = '{"v":1,"origin":1,"run":"r","lsn":"1/A","listed":2,' +
    '"copy":{"table":"t","after":["7"]},"within":{"lsn":"1/B","count":3}}\n\x81\x01\x02';
  assert.deepEqual(changes.decodePosition(bytesOf(text)), {
    ...{ origin: 1, run: "r", lsn: 0x1_0000000an, listed: 2, tables: [129, 131] },
    ...{ copy: { table: "t", after: ["7"] }, within: { lsn: 0x1_0000000bn, count: 3 } },
  });
});

Deno.test("a position of the poll source of 0.3.0 can be read", () => {
  const positions = new PollPositions(new URL("https://example.com/a?key=secret"), ["data"]);
  const decoded = positions.decode(
    Uint8Array.fromBase64(
      "WzEsIkpMV21CUmJoIixbIiIsIiIsW1sia2V5Il0sInBhZ2U9MiJdXSwyLCJIVTIvck4ybXpkVEI4N2hkIl0Ka4ayc/801HNeOiZe",
    ),
  );
  assert.ok(decoded);
  assert.equal(decoded.page.href, "https://example.com/a?key=secret&page=2");
  assert.deepEqual(finish(findSeen(decoded.seen, ["3", "1"].map(digestOf))), [false, true]);
});

Deno.test("a pending position of the file source of 0.4.0 can be read", () => {
  const pending = '{"v":2,"base":"100","mark":[3,7],"file":[1,2,4,5],"more":true}';
  const position = bytesOf(`{"pending":["142",${JSON.stringify(pending)}]}`);
  assert.deepEqual(decodePending({ sequence: 0n, position }), {
    base: 100n,
    mark: { offset: 42, lineBreaks: 3, checksum: 7 },
    file: { inode: 1, size: 2, modifiedMs: 4, changedMs: 5 },
    ...{ isSettled: false, openBytes: 0, detected: "", failedOptions: 0 },
  });
});

Deno.test("a position of the postgres_changes source of 0.4.0 can be read", () => {
  const text = '{"v":2,"origin":1,"run":"r","lsn":"1/A","listed":2,"isRereading":true,' +
    '"witness":{"lsn":"1/9","micros":"77"},"ids":3}\n\x81\x01\x02\xaa\xbb\xcc\xdd';
  assert.deepEqual(changes.decodePosition(bytesOf(text)), {
    ...{ origin: 1, run: "r", lsn: 0x1_0000000an, listed: 2, isRereading: true },
    ...{ witness: { lsn: 0x1_00000009n, micros: 77n }, tables: [129, 131] },
    marks: new Map([[129, "aabb"], [131, "ccdd"]]),
  });
});

Deno.test("a position of the mysql_changes source of 0.4.0 can be read", () => {
  const text = '{"mysql":1,"server":9,"run":"r","lsn":"200000010","gtids":"0-1-5",' +
    '"last":{"lsn":"200000004","checksum":6,"count":2},"prepared":"1f","hasGap":true,' +
    '"aliases":[[1,2,3]],"listed":2,"copy":{"table":"t","after":["7"]}}\n\x81\x01\x02';
  const { gtids, ...rest } = binlog.POSITION_FORMAT.decode(bytesOf(text))!;
  assert.equal(gtids?.toString(), "0-1-5");
  assert.deepEqual(rest, {
    ...{ server: 9, run: "r", lsn: 0x2_00000010n, prepared: 0x1fn, hasGap: true },
    ...{ last: { lsn: 0x2_00000004n, checksum: 6, count: 2 }, aliases: [[1, 2, 3]], listed: 2 },
    ...{ copy: { table: "t", after: ["7"] }, tables: [129, 131] },
  });
});

Deno.test("a position of the s3 source of 0.4.0 can be read", () => {
  const [counts, sums] = [new Array(256).fill(1), new Array(256).fill(5)];
  const place = { object: { key: "a", etag: "e", size: 9, timeMs: 15 }, offset: 4, detected: ";" };
  const lists = ["AQAAAAAAAAEAAAAA", "AgAAAAAA", "AwAAAAAA", "BQAAAAAA".repeat(256)];
  const text = JSON.stringify({ v: 1, scope: "s", times: [10, 20], counts, place, lists });
  assert.deepEqual(s3.decodePosition(bytesOf(text)), {
    scope: "s",
    pass: {
      ...{ fromMs: 10, upToMs: 20, sketch: { counts, sums } },
      ...{ known: new Set([1, 256]), aging: new Set([2]), late: new Set([3]) },
    },
    place,
  });
});

Deno.test("a position of the poll source of 0.4.0 can be read", () => {
  const url = "https://example.com/a?key=secret";
  const options = POLL_OPTIONS.parse({ url, items: "data", next: "next" });
  const text = '{"v":2,"exact":"iL6NjARD","loose":"iL6NjARD",' +
    '"place":["link","","e1655BOu","/","aushieqI","?","NZTvcSR3","&page=2"],' +
    '"seen":[1,"lBjTDpmKhETFEJxz"],"read":{"rows":5,"pages":1},"hasHead":false,"lengths":[1,0]}\nk\x86\xb2s\xff4';
  const decoded = new PollStates(options, {} as never).decode(bytesOf(text));
  assert.ok(decoded);
  assert.deepEqual(decoded.place, { kind: "link", text: `${url}&page=2` });
  assert.deepEqual([decoded.read, decoded.isDoubtful], [{ rows: 5, pages: 1 }, false]);
  assert.deepEqual(finish(findSeen(decoded.seen, ["3", "1"].map(digestOf))), [false, true]);
});

for (const release of RELEASES.filter((it) => existsSync(join(DIR, it, POSITIONS_FILE)))) {
  Deno.test(`the position of every source of ${release} keeps its meaning`, () => {
    for (
      const line of Deno.readTextFileSync(join(DIR, release, POSITIONS_FILE)).trim().split("\n")
    ) {
      // The saved meaning has the names that the code of its release had; the bytes have none of them.
      const saved: SavedPosition = JSON.parse(line.replaceAll('"isPacked":', '"isCompressed":'));
      const meaning = decodeSaved(saved);
      if (!includes(meaning, saved.meaning)) assert.deepEqual(meaning, saved.meaning, saved.name);
    }
  });
}

Deno.test("the first positions of the nats and redis sources can be read", () => {
  const samples = [
    [
      nats,
      '{"version":1,"stream":"a","created":"b","base":1,"start":2,"after":3,"timeNs":"4","checked":5}',
    ],
    [
      redis,
      '{"version":1,"stream":"a","start":"0-0","after":"1-2","checksum":3,"field":"b","passedCount":4,"floor":"5"}',
    ],
  ] as const;
  for (const [{ POSITION }, text] of samples) {
    assert.deepEqual(POSITION.parse(JSON.parse(text)), JSON.parse(text));
  }
});
