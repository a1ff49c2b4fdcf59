/**
 * Damaged files in the data directory. The start must fail unless the node still has everything that
 * it has acknowledged.
 */
import assert from "node:assert/strict";
import { join } from "@std/path";
import { FatalError, integerBetween, seededRng } from "../../lib/base/mod.ts";
import { encodeChecksummed } from "../../lib/cluster/storage/files/checksummed_json.ts";
import {
  appendUpTo,
  commandEntry,
  copyDir,
  fillDir,
  openDir,
  type Remembered,
  startOn,
} from "../support/storage/data_dirs.ts";

/** Flipped bits per file, each in a separate start. */
const FLIPS = 40;

/** Data directories of a stopped node, and of a killed one with a write-ahead log. */
type Fixture = { readonly root: string; readonly stopped: string; readonly killed: string };

async function makeFixture(): Promise<Fixture> {
  const root = await Deno.makeTempDir({ prefix: "conveyor-" });
  const [stopped, killed] = [join(root, "stopped"), join(root, "killed")];
  const live = join(root, "live");
  await fillDir(live);
  const dir = await openDir(live);
  await dir.log.recover(() => {});
  await appendUpTo(dir, 201, 300, 3);
  await copyDir(live, killed);
  dir.close();
  await copyDir(live, stopped);
  return { root, stopped, killed };
}

/** Registers a test that can damage copies of the data directories. */
function testDamage(name: string, body: (fixture: Fixture) => Promise<void>): void {
  Deno.test(name, async () => {
    const fixture = await makeFixture();
    try {
      await body(fixture);
    } finally {
      await Deno.remove(fixture.root, { recursive: true });
    }
  });
}

async function exists(path: string): Promise<boolean> {
  return await Deno.stat(path).then(() => true, () => false);
}

/** Starts on a damaged copy of `from`. Returns the recovered state or the error. */
async function startAfter(
  { root }: Fixture,
  from: string,
  damage: (path: string) => Promise<void> | void,
): Promise<Remembered | FatalError> {
  const path = join(root, "damaged");
  if (await exists(path)) await Deno.remove(path, { recursive: true });
  await copyDir(from, path);
  await damage(path);
  try {
    return await startOn(path);
  } catch (error) {
    assert.ok(error instanceof FatalError, `not a fatal error: ${error}`);
    // A second start must fail too.
    await assert.rejects(startOn(path), FatalError);
    return error;
  }
}

async function assertRefused(
  fixture: Fixture,
  from: string,
  damage: (path: string) => Promise<void> | void,
  message: RegExp,
): Promise<void> {
  const outcome = await startAfter(fixture, from, damage);
  assert.ok(outcome instanceof FatalError, "the start succeeded");
  assert.match(outcome.message, message);
}

async function startIntact(fixture: Fixture, from: string): Promise<Remembered> {
  const outcome = await startAfter(fixture, from, () => {});
  if (outcome instanceof FatalError) throw outcome;
  return outcome;
}

/** Flips one bit per start. Returns how many starts failed. */
async function flipBits(fixture: Fixture, from: string, file: string): Promise<number> {
  const intact = await startIntact(fixture, from);
  const { size } = await Deno.stat(join(from, file));
  const rng = seededRng(size);
  let detected = 0;
  for (let i = 0; i < FLIPS; i++) {
    const at = integerBetween(rng, 0, size);
    const bit = 1 << integerBetween(rng, 0, 8);
    const outcome = await startAfter(fixture, from, async (path) => {
      const bytes = await Deno.readFile(join(path, file));
      bytes[at]! ^= bit;
      await Deno.writeFile(join(path, file), bytes);
    });
    if (outcome instanceof FatalError) detected++;
    else assert.deepEqual(outcome, intact, `a flipped bit in ${file} at ${at} was not detected`);
  }
  return detected;
}

function removing(...files: string[]) {
  return async (path: string) => {
    for (const file of files) await Deno.remove(join(path, file));
  };
}

/** Changes the content of a database. */
function editing(file: string, edit: (kv: Deno.Kv) => Promise<unknown>) {
  return async (path: string) => {
    const kv = await Deno.openKv(join(path, file));
    await edit(kv);
    kv.close();
  };
}

testDamage("recovers everything from undamaged files", async (fixture) => {
  const stopped = await startIntact(fixture, fixture.stopped);
  assert.deepEqual(stopped, await startIntact(fixture, fixture.killed));
  assert.deepEqual([stopped.lastIndex, stopped.hardState], [300, { term: 3, votedFor: 2 }]);
});

testDamage("detects flipped bits in the databases and the write-ahead log", async (fixture) => {
  const { stopped, killed } = fixture;
  assert.ok(await flipBits(fixture, stopped, "raft.kv") > 0);
  assert.ok(await flipBits(fixture, stopped, "snapshots.kv") > 0);
  assert.ok(await flipBits(fixture, killed, "raft.kv-wal") > 0);
});

testDamage("detects flipped bits in the small files", async (fixture) => {
  assert.equal(await flipBits(fixture, fixture.stopped, "identity.json"), FLIPS);
  // log.mark has two slots, and the log is complete, so the older slot is sufficient.
  await flipBits(fixture, fixture.stopped, "log.mark");
});

testDamage("detects a deleted or truncated write-ahead log", async (fixture) => {
  const lost = /entries up to 300 were written: \d+ acknowledged entries are lost/;
  await assertRefused(fixture, fixture.killed, removing("raft.kv-wal"), lost);
  const cut = (path: string) => Deno.truncate(join(path, "raft.kv-wal"), 200_000);
  await assertRefused(fixture, fixture.killed, cut, lost);
});

testDamage("detects a lost vote", async (fixture) => {
  const { root, stopped } = fixture;
  const path = join(root, "voter");
  await copyDir(stopped, path);
  const dir = await openDir(path);
  await dir.log.recover(() => {});
  await dir.log.append({
    hardState: { term: 4, votedFor: undefined },
    entries: [],
    commitIndex: 0,
  });
  dir.identity.update({ term: 4 });
  await copyDir(path, join(root, "before"));
  const vote = { term: 4, votedFor: dir.identity.get().nodeId };
  await dir.log.append({ hardState: vote, entries: [], commitIndex: 0 });
  await copyDir(path, join(root, "voted"));
  dir.close();
  const forget = async (path: string) => {
    for (const file of ["raft.kv", "raft.kv-wal"]) {
      await Deno.copyFile(join(root, "before", file), join(path, file));
    }
  };
  await assertRefused(fixture, join(root, "voted"), forget, /the vote of term 4 is lost/);
});

testDamage("detects an empty, truncated or outdated database", async (fixture) => {
  const { root, stopped } = fixture;
  const truncate = (size: number) => (path: string) => Deno.truncate(join(path, "raft.kv"), size);
  await assertRefused(fixture, stopped, truncate(0), /entries up to 300 were written/);
  await assertRefused(fixture, stopped, truncate(60_000), /./);
  await fillDir(join(root, "older"));
  const older = (path: string) =>
    Deno.copyFile(join(root, "older", "raft.kv"), join(path, "raft.kv"));
  await assertRefused(fixture, stopped, older, /100 acknowledged entries are lost/);
});

testDamage("detects an empty or outdated snapshot database", async (fixture) => {
  const { root, stopped } = fixture;
  const empty = (path: string) => Deno.truncate(join(path, "snapshots.kv"), 0);
  await assertRefused(
    fixture,
    stopped,
    empty,
    /starts after entry 80, but there is no snapshot/,
  );
  const path = join(root, "newer");
  await copyDir(stopped, path);
  const dir = await openDir(path);
  await dir.log.recover(() => {});
  await dir.log.compact({ index: 290, term: 3 });
  dir.close();
  await assertRefused(
    fixture,
    path,
    () => {},
    /starts after entry 290, but the snapshot ends at entry 120/,
  );
});

testDamage("detects swapped, missing, duplicate and invalid groups of entries", async (fixture) => {
  const { stopped } = fixture;
  // Groups have five entries, except the first.
  const key = (index: number) => ["log", index];
  const copy = async (kv: Deno.Kv, from: number, to: number) => {
    await kv.set(key(to), (await kv.get(key(from))).value);
  };
  const edits: Record<string, (kv: Deno.Kv) => Promise<unknown>> = {
    swapped: async (kv) => {
      const [one, two] = await kv.getMany([key(206), key(211)]);
      await kv.atomic().set(key(206), two!.value).set(key(211), one!.value).commit();
    },
    "the first is missing": (kv) => kv.delete(key(81)),
    "one is missing": (kv) => kv.delete(key(206)),
    "the last is missing": (kv) => kv.delete(key(296)),
    doubled: (kv) => copy(kv, 206, 211),
    "one too many": (kv) => copy(kv, 296, 301),
    "one that was compacted": (kv) => copy(kv, 81, 80),
    "one inside another": (kv) => copy(kv, 206, 208),
    "the last without its last entry": async (kv) => {
      const { value } = await kv.get<Uint8Array>(key(296));
      await kv.set(key(296), value!.subarray(0, value!.length / 5 * 4));
    },
    "a part too many": (kv) => kv.set([...key(206), 1], new Uint8Array(1)),
    "no entries": (kv) => kv.set(key(206), "text"),
    "an odd key": (kv) => kv.set(["log", 206.5], new Uint8Array(20)),
    "an empty value": (kv) => kv.set(key(206), new Uint8Array()),
    "an empty group": (kv) => kv.set(key(301), new Uint8Array()),
  };
  for (const [name, edit] of Object.entries(edits)) {
    const outcome = await startAfter(fixture, stopped, editing("raft.kv", edit));
    assert.ok(outcome instanceof FatalError, name);
    assert.match(outcome.message, /log/);
  }
});

testDamage("detects an entry with an older term than the one before", async (fixture) => {
  const path = join(fixture.root, "older_term");
  await copyDir(fixture.stopped, path);
  const dir = await openDir(path);
  await dir.log.recover(() => {});
  await dir.log.append({ hardState: undefined, entries: [commandEntry(301, 2)], commitIndex: 300 });
  dir.close();
  await assertRefused(fixture, path, () => {}, /entry 301 has an older term/);
});

testDamage(
  "detects missing and changed records beside the entries",
  async (fixture) => {
    const { stopped } = fixture;
    const vote = { term: 3, votedFor: 3 };
    const edits: Record<string, (kv: Deno.Kv) => Promise<unknown>> = {
      "no hard state": (kv) => kv.delete(["hard_state"]),
      "another vote": (kv) => kv.set(["hard_state"], encodeChecksummed("hard state", vote)),
      "an unsealed hard state": (kv) => kv.set(["hard_state"], vote),
      "the base as hard state": async (kv) =>
        kv.set(["hard_state"], (await kv.get(["base"])).value),
      "no base": (kv) => kv.delete(["base"]),
      "an unsealed base": (kv) => kv.set(["base"], { index: 80, term: 1, checksum: 0 }),
    };
    for (const [name, edit] of Object.entries(edits)) {
      const outcome = await startAfter(fixture, stopped, editing("raft.kv", edit));
      assert.ok(outcome instanceof FatalError, name);
    }
    const unseal = editing("snapshots.kv", (kv) => kv.set(["current"], { id: 1 }));
    await assertRefused(fixture, stopped, unseal, /latest snapshot is damaged/);
    const dropChunk = editing("snapshots.kv", (kv) => kv.delete(["chunk", 1, 1]));
    await assertRefused(fixture, stopped, dropChunk, /chunks of the snapshot are missing/);
  },
);

testDamage("detects missing files", async (fixture) => {
  const { stopped } = fixture;
  const cases: [string[], RegExp][] = [
    [["identity.json"], /has a database but no identity.json/],
    [["identity.json", "raft.kv"], /has a database but no identity.json/],
    [["identity.json", "log.mark"], /has a database but no identity.json/],
    [["raft.kv"], /node 1 has lost raft.kv:/],
    [["raft.kv", "log.mark"], /node 1 has lost raft.kv and log.mark:/],
    [["log.mark"], /node 1 has lost log.mark:/],
    [["snapshots.kv"], /but there is no snapshot/],
  ];
  for (const [files, message] of cases) {
    await assertRefused(fixture, stopped, removing(...files), message);
  }
});

testDamage("refuses files of a newer version", async (fixture) => {
  const { stopped } = fixture;
  const log = editing("raft.kv", (kv) => kv.set(["format"], 2));
  await assertRefused(fixture, stopped, log, /the log is in format 2.*use a newer version/);
  for (
    const [file, key, kind] of [
      ["raft.kv", "hard_state", "hard state"],
      ["raft.kv", "base", "base"],
      ["snapshots.kv", "current", "snapshot"],
    ] as const
  ) {
    const edit = editing(file, (kv) => kv.set([key], encodeChecksummed(kind, {}, 2)));
    await assertRefused(fixture, stopped, edit, /is in format 2.*use a newer version/);
  }
  const identity = (path: string) => {
    const text = JSON.stringify(encodeChecksummed("identity", {}, 3));
    return Deno.writeTextFile(join(path, "identity.json"), text);
  };
  await assertRefused(fixture, stopped, identity, /identity.json is in format 3/);
});
