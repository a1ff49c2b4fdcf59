import assert from "node:assert/strict";
import { FatalError } from "../../../base/mod.ts";
import { decodeCommand, encodeCommand } from "../command_codec.ts";
import { Replica, restore } from "../fixtures_test.ts";
import { SnapshotDecoder } from "../snapshot/decoder.ts";
import { encodeSnapshot } from "../snapshot/encoder.ts";
import { FEATURE_VERSION } from "./feature_version.ts";

Deno.test("the feature version never goes back, and is part of snapshots", () => {
  const replica = new Replica();
  const raise = (version: number) => replica.apply({ type: "raise_feature_version", version });
  assert.deepEqual(raise(1).outcome, { ok: true, result: { changed: false } });
  assert.deepEqual(raise(3).outcome, { ok: true, result: { changed: true } });
  assert.deepEqual(raise(2).outcome, { ok: true, result: { changed: false } });
  assert.equal(replica.state.featureVersion, 3);
});

Deno.test("a log and a snapshot with newer features are refused with the version", () => {
  assert.equal(restore(new Replica().state).featureVersion, 1);
  const version = FEATURE_VERSION + 1;
  const message = new RegExp(`cluster has feature version ${version}, .*; use a newer version`);
  const command = { type: "raise_feature_version", version } as const;
  const entry = encodeCommand({ at: 0, command });
  assert.throws(() => decodeCommand(entry), { name: FatalError.name, message });
  const replica = new Replica();
  replica.apply(command);
  const [snapshot = new Uint8Array()] = encodeSnapshot(replica.state.freeze(), 1_000);
  const decode = () => new SnapshotDecoder().push(snapshot);
  assert.throws(decode, { name: FatalError.name, message });
});

Deno.test("the time of the change to keys by content is set once, and is part of snapshots", () => {
  const replica = new Replica();
  replica.apply({ type: "raise_feature_version", version: 5 });
  assert.equal(restore(replica.state).contentKeysAt, undefined);
  replica.apply({ type: "raise_feature_version", version: 6 });
  const { time } = replica.state.freeze();
  replica.apply({ type: "raise_feature_version", version: FEATURE_VERSION });
  assert.equal(restore(replica.state).contentKeysAt, time);
});
