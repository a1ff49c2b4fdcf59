import assert from "node:assert/strict";
import { join } from "@std/path";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { assertMode } from "../../../tests/support/file_modes.ts";
import { AUDIT_LIMITS } from "../mod.ts";
import { loggerFor } from "../telemetry/logger.ts";
import { silentLogger } from "../telemetry/mod.ts";
import { AuditLog } from "./audit_log.ts";

const APPLIED = {
  client: "ci",
  address: "10.0.0.7",
  method: "conveyor_etl.router.RouterAdmin/CreatePipeline",
  names: ["orders"],
  revision: 7,
  status: "OK",
};
const REFUSED = { ...APPLIED, client: "", names: [], revision: 0, status: "UNAUTHENTICATED" };

type Lab = {
  readonly dir: string;
  readonly time: VirtualTime;
  open(): AuditLog;
  lines(): unknown[];
};

async function withLog(body: (lab: Lab) => Promise<void>): Promise<void> {
  const dir = await Deno.makeTempDir({ prefix: "conveyor-audit-" });
  const time = new VirtualTime();
  const open = () => new AuditLog({ dir, clock: time, timers: time, logger: silentLogger() });
  const lines = () =>
    Deno.readTextFileSync(join(dir, "audit.log")).trimEnd().split("\n").map((line) =>
      JSON.parse(line)
    );
  try {
    await body({ dir, time, open, lines });
  } finally {
    await Deno.remove(dir, { recursive: true });
  }
}

Deno.test("an event is written to the file, and listed after a restart", () =>
  withLog(async ({ dir, time, open, lines }) => {
    const log = open();
    log.record(APPLIED);
    log.record({ ...APPLIED, revision: 8 });
    await log.flush();
    const at = new Date(time.wall()).toISOString();
    assert.deepEqual(lines()[0], { time: at, ...APPLIED, count: 1 });
    await log.close();
    // A crash can cut off the last line.
    await Deno.writeTextFile(join(dir, "audit.log"), '{"time":', { append: true });
    const reopened = open();
    assert.deepEqual(reopened.latest(10).map(({ revision }) => revision), [8, 7]);
    assert.deepEqual(reopened.latest(1).map(({ revision }) => revision), [8]);
    await reopened.close();
    await assertMode(join(dir, "audit.log"), 0o600);
  }));

Deno.test("repeated refusals are counted", () =>
  withLog(async ({ time, open }) => {
    const log = open();
    for (let i = 0; i < 5; i++) log.record(REFUSED);
    log.record({ ...REFUSED, address: "10.0.0.8" });
    assert.deepEqual(log.latest(10).map(({ count }) => count), [1, 1]);
    assert.ok(time.runNext());
    assert.deepEqual(log.latest(10).map(({ count }) => count), [4, 1, 1]);
    log.record(REFUSED);
    assert.equal(log.latest(10).length, 4);
    await log.close();
  }));

Deno.test("many different refusals do not displace other events", () =>
  withLog(async ({ time, open }) => {
    const log = open();
    log.record(APPLIED);
    for (let i = 0; i < 10_000; i++) log.record({ ...REFUSED, address: `10.0.0.${i}` });
    assert.ok(time.runNext());
    const events = log.latest(AUDIT_LIMITS.listed);
    assert.equal(events.length, 1 + AUDIT_LIMITS.refusalsPerWindow + 1);
    assert.equal(events.at(-1)?.client, "ci");
    assert.equal(events[0]?.count, 10_000 - AUDIT_LIMITS.refusalsPerWindow);
    await log.close();
  }));

Deno.test("a full file is kept, and only some of them are", () =>
  withLog(async ({ dir, open }) => {
    const log = open();
    // As large as the names of a request can make it.
    const large = { ...APPLIED, names: Array.from({ length: 4_000 }, () => "x".repeat(250)) };
    const eventsPerFile = Math.floor(AUDIT_LIMITS.fileBytes / 1_012_300);
    for (let i = 0; i < eventsPerFile * AUDIT_LIMITS.files + 10; i++) {
      log.record(large);
      await log.flush();
    }
    await log.close();
    const files = (await Array.fromAsync(Deno.readDir(dir))).map(({ name }) => name).sort();
    assert.equal(files.length, AUDIT_LIMITS.files, files.join(" "));
    for (const name of files) {
      assert.ok((await Deno.stat(join(dir, name))).size <= AUDIT_LIMITS.fileBytes);
    }
  }));

Deno.test("a full disk is logged once and fails no call", async () => {
  const errors: string[] = [];
  const logger = loggerFor(({ message }) => errors.push(message), () => true, {});
  const time = new VirtualTime();
  const dir = await Deno.makeTempDir();
  const log = new AuditLog({ dir, clock: time, timers: time, logger });
  await log.close();
  for (let i = 0; i < 2; i++) {
    log.record(APPLIED);
    await log.flush();
  }
  assert.deepEqual(errors, ["cannot write the audit log"]);
  assert.equal(log.latest(10).length, 2);
  await Deno.remove(dir, { recursive: true });
});
