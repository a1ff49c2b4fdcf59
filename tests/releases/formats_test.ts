// A stored format does not change without a new feature version.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { basename, join } from "@std/path";
import { decodeCommand, encodeCommand, SnapshotDecoder } from "../../lib/cluster/state/mod.ts";
import * as mysql from "../../lib/connectors/mysql/columns/table.ts";
import * as postgres from "../../lib/connectors/postgres/write/table.ts";
import { base64, type Samples, SAMPLES_FILE, snapshotOf, writeStores } from "./formats.ts";
import { DIR, RELEASES } from "./release.ts";

const REMEDY =
  "a stored format has changed. Increment FEATURE_VERSION unless it is unreleased, write the new " +
  "format only from that version on, keep reading the old one, and run: deno run -A tests/releases/formats.ts";

const readSamples = (): Samples => JSON.parse(Deno.readTextFileSync(SAMPLES_FILE));

/** Decodes a command without fields for every type number. */
function countCommandTypes(): number {
  return Array.from({ length: 256 }, (_, number) => number).filter((number) => {
    try {
      return decodeCommand(Uint8Array.of(1, ...new Uint8Array(8), 0x91, 0xcc, number));
    } catch (error) {
      return !/command type \d+ is unknown/.test(String(error));
    }
  }).length;
}

Deno.test("every command is encoded as recorded", () => {
  const { commands } = readSamples();
  for (const [type, samples] of Object.entries(commands)) {
    assert.notEqual(samples.length, 0, type);
    for (const sample of samples) {
      const decoded = decodeCommand(Buffer.from(sample, "base64"));
      assert.equal(decoded.command.type, type, REMEDY);
      assert.equal(base64(encodeCommand(decoded)), sample, `${type}: ${REMEDY}`);
    }
  }
  assert.equal(countCommandTypes(), Object.keys(commands).length, `a command is new: ${REMEDY}`);
});

Deno.test("snapshots are encoded as recorded", () => {
  for (const sample of readSamples().snapshots) {
    const decoder = new SnapshotDecoder();
    decoder.push(Buffer.from(sample, "base64"));
    assert.equal(snapshotOf(decoder.finish()), sample, REMEDY);
  }
});

Deno.test("the stores and backups write what is recorded", async () => {
  const [written, { stores }] = [await writeStores(), readSamples()];
  for (const key of new Set([...Object.keys(stores), ...Object.keys(written)])) {
    assert.equal(written[key], stores[key], `${key}: ${REMEDY}`);
  }
});

Deno.test("the samples of a released feature version are those of the release", async () => {
  const current = await Deno.readTextFile(SAMPLES_FILE);
  for (const release of RELEASES) {
    const released = await Deno.readTextFile(join(DIR, release, basename(SAMPLES_FILE))).catch(() =>
      current
    );
    assert.ok(released === current, `${release}: ${REMEDY}`);
  }
});

Deno.test("created columns keep the comments by which a sync recognizes them", () => {
  assert.equal(postgres.CREATED_FOR, "Created for the field ");
  assert.equal(mysql.CREATED_FOR, "created for the field ");
});
