import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { crc32, gzipSync } from "node:zlib";
import { partitionOf } from "../path_partitions.ts";
import { FILE_SOURCE } from "../source.ts";
import { type Runs, testRuns } from "./fixtures_test.ts";

/** Writes a log of one line, and gives it the position that 0.6.0 stores. */
function readBy060(runs: Runs, partition: number): void {
  runs.append({ "a.log": "1\n" });
  const { ino, mtime, ctime } = Deno.statSync(runs.at("a.log"));
  const file = [ino, 2, Number(mtime), Number(ctime)];
  const position = Buffer.from(
    JSON.stringify({ v: 2, base: "5000", mark: [1, crc32("1\n")], file }),
  );
  runs.points.set(partition, { sequence: 5_002n, position });
}

testRuns("a position of 0.6.0 continues with its numbers", async (runs) => {
  readBy060(runs, 0);
  runs.append({ "a.log": "2\n" });
  assert.deepEqual([await runs.read("a.log"), runs.points.get(0)?.sequence], [["2"], 5_004n]);
});

testRuns("a position of 0.6.0 continues after rotations and a compression", async (runs) => {
  readBy060(runs, 0);
  await Deno.remove(runs.at("a.log"));
  runs.append({ "a.log.2.gz": gzipSync("1\n2\n"), "a.log.1": "3\n", "a.log": "4\n" });
  assert.deepEqual([await runs.read("a.log"), runs.reports], [["2", "3", "4"], []]);
});

testRuns("a position of 0.2.0 continues in a rotated file", async (runs) => {
  runs.append({ "a.log.1": "1\n2\n", "a.log": "3\n" });
  const fields = [
    (await Deno.stat(runs.at("a.log.1"))).ino,
    2,
    hash("sha256", "1\n").slice(0, 16),
    "5000",
  ];
  runs.points.set(0, { sequence: 5_002n, position: Buffer.from(JSON.stringify(fields)) });
  assert.deepEqual([await runs.read("a.log"), runs.reports], [["2", "3"], []]);
});

for (const isOld of [false, true]) {
  const when = isOld ? ", with a position of 0.6.0" : "";
  const start = async (runs: Runs, path: string) => {
    if (isOld) return readBy060(runs, path === "a.log" ? 0 : partitionOf(runs.at("a.log")));
    runs.append({ "a.log": "1\n" });
    await runs.read(path);
  };

  testRuns(
    `a log continues when a pattern replaces its path, and the reverse${when}`,
    async (runs) => {
      await start(runs, "a.log");
      for (const [i, path] of ["*.log", "a.log", "*.log"].entries()) {
        runs.append({ "a.log": `${i}\n` });
        assert.deepEqual([await runs.read(path), runs.reports], [[`${i}`], []], `${i}`);
      }
    },
  );

  for (const name of ["a.log.1", "a-2026-12-31T18-00-00.log", "other.log"]) {
    testRuns(`a match that became ${name} during a stop is read on${when}`, async (runs) => {
      await start(runs, "*.log");
      runs.append({ "a.log": "2\n" });
      runs.rename("a.log", name);
      assert.deepEqual(await runs.read("*.log"), ["2"]);
      runs.append({ [name]: "3\n" });
      assert.deepEqual([await runs.read("*.log"), await runs.read("*.log"), runs.reports], [
        ["3"],
        [],
        [],
      ]);
    });
  }
}

testRuns("logs with the same lines are all read", async (runs) => {
  runs.append({ "a.log": "up\nready\n" });
  await runs.read("*.log");
  runs.append({ "b.log": "up\nready\n", "a-2.log": "up\nready\n" });
  await Deno.utime(runs.at("a-2.log"), 1, 1);
  assert.deepEqual([await runs.read("*.log"), runs.reports], [["up", "ready", "up", "ready"], []]);
});

testRuns(
  "numbers that rise with time are read in that order, also if the later file is compressed",
  async (runs) => {
    runs.append({ "a.log": "1\n" });
    await runs.read("a.log");
    runs.rename("a.log", "a.log.9");
    runs.append({ "a.log.10.gz": gzipSync("2\n"), "a.log": "3\n" });
    assert.deepEqual([await runs.read("a.log"), runs.reports], [["2", "3"], []]);
  },
);

testRuns("a log whose half line is removed is not read again", async (runs) => {
  runs.append({ "a.log": "1\n2\nhal" });
  await runs.read("a.log");
  await Deno.truncate(runs.at("a.log"), 4);
  runs.append({ "a.log": "3\n" });
  assert.deepEqual(await runs.read("a.log"), ["3"]);
});

testRuns("a source continues when follow is turned off and on", async (runs) => {
  for (const [i, follow] of [true, false, true].entries()) {
    runs.append({ "a.log": `${i}\n` });
    assert.deepEqual([await runs.read("a.log", { follow }), runs.reports], [[`${i}`], []]);
  }
});

testRuns(
  "a log has the fields of version 2 beside its own, and continues from only those",
  async (runs) => {
    runs.append({ "a.log": "1\n" });
    await runs.read("a.log");
    const point = runs.points.get(0)!;
    const fields = JSON.parse(`${Buffer.from(point.position)}`);
    assert.equal(`${fields.v} ${Object.keys(fields)}`, "3 v,base,mark,file,origin,log");
    // The position of 0.6.0.
    const { base, mark, file } = fields;
    runs.points.set(0, {
      ...point,
      position: Buffer.from(JSON.stringify({ v: 2, base, mark, file })),
    });
    runs.append({ "a.log": "2\n" });
    assert.deepEqual([await runs.read("a.log"), runs.reports], [["2"], []]);
  },
);

testRuns(
  "a rewind gives the lines of a log their numbers again, back to its last change of file",
  async (runs) => {
    runs.append({ "a.log": "1\n" });
    await runs.read("a.log");
    runs.rename("a.log", "a.log.1");
    runs.append({ "a.log": "2\n3\n" });
    await runs.read("a.log");
    const last = runs.points.get(0)!;
    const { rewind, earliestOffset } = FILE_SOURCE.exactlyOnce!;
    assert.equal(earliestOffset!(last), last.sequence - 4n);
    runs.points.set(0, rewind!(last, last.sequence - 2n)!);
    assert.deepEqual([await runs.read("a.log"), runs.points.get(0)?.sequence], [
      ["2", "3"],
      last.sequence,
    ]);
  },
);

testRuns("a match that is removed before it is opened gets a notice", async (runs) => {
  runs.append({ "a.log": "1\n" });
  await runs.read("*.log", {}, () => Deno.removeSync(runs.at("a.log")));
  assert.deepEqual(runs.reports, ["a.log was removed or renamed before it was read"]);
});

testRuns(
  "a wider pattern does not repeat the rotated files that a position no longer lists",
  async (runs) => {
    runs.append({ "a.log.20251231": "history\n", "a.log": "0\n" });
    await Deno.utime(runs.at("a.log.20251231"), 1, 1);
    await runs.read("a.log");
    for (let i = 10; i < 50; i++) {
      runs.rename("a.log", `a.log.2026010100${i}`);
      runs.append({ "a.log": `${i}\n` });
    }
    assert.equal((await runs.read("a.log")).length, 40);
    assert.deepEqual([await runs.read("a.log*"), runs.reports], [["history"], []]);
  },
);

testRuns("a job counts the new bytes of a log as its progress", async (runs) => {
  runs.append({ "a.log": "1\n" });
  await runs.read("a.log");
  runs.append({ "a.log": "2\n3\n" });
  await runs.read("a.log");
  assert.deepEqual(runs.status?.progress, { readBytes: 4, totalBytes: 4 });
});

testRuns("late lines of a rotated file that 0.6.0 has left get a warning", async (runs) => {
  readBy060(runs, 0);
  runs.append({ "a.log.1": "0\nlate\n", "a.log.2": "old\n" });
  await Deno.utime(runs.at("a.log.1"), new Date(), new Date(Date.now() + 2_000));
  await Deno.utime(runs.at("a.log.2"), 1, 1);
  assert.deepEqual([await runs.read("a.log"), await runs.read("a.log")], [[], []]);
  assert.match(runs.reports.join("\n"), /^a.log.1 has changed .* missing lines$/);
});

testRuns("a matched rotated file that changes during the upgrade gets a warning", async (runs) => {
  readBy060(runs, partitionOf(runs.at("a.log.1")));
  runs.rename("a.log", "a.log.2");
  runs.append({ "a.log.1": "2\n", "a.log": "3\n" });
  await runs.read("a.log*");
  assert.match(runs.reports.join(), /a.log.1 was rotated .* can arrive again/);
});
