import assert from "node:assert/strict";
import { status as Code } from "@grpc/grpc-js";
import { StatusError, withServer } from "../../fixtures_test.ts";

Deno.test("offsets reset moves all partitions back, and none forward", () =>
  withServer(async (server, runOnServer) => {
    server.offsets.set("shop", { 0: "500", 3: "7", 12: "18446744073709551615" });
    const { code, out } = await runOnServer("offsets", "reset", "shop", "--to", "100");
    assert.equal(code, 0);
    assert.equal(
      out,
      `partition 0 of source "shop" reset from 500 to 100
partition 12 of source "shop" reset from 18446744073709551615 to 100
`,
    );
    assert.deepEqual(server.offsets.get("shop"), { 0: "100", 3: "7", 12: "100" });
    const again = await runOnServer("offsets", "reset", "shop", "--to", "100");
    assert.deepEqual([again.code, again.err], [
      1,
      'no partition of source "shop" has an offset above 100; to go forward, which skips records, ' +
      "name the partition (--partition)\n",
    ]);
  }));

Deno.test("offsets reset moves one partition in both directions", () =>
  withServer(async (server, runOnServer) => {
    server.offsets.set("shop", { 0: "500", 3: "7" });
    const reset = (to: string) =>
      runOnServer("offsets", "reset", "shop", "--to", to, "--partition", "3", "-o", "json");
    const maximum = "18446744073709551615";
    assert.deepEqual(JSON.parse((await reset(maximum)).out), {
      source_id: "shop",
      partitions: [{ partition: 3, from: "7", to: maximum }],
    });
    await reset("0");
    assert.deepEqual(server.offsets.get("shop"), { 0: "500", 3: "0" });
  }));

Deno.test("offsets reset reports partitions that could not be reset", () =>
  withServer(async (server, runOnServer) => {
    server.offsets.set("shop", { 0: "5", 1: "6" });
    let count = 0;
    server.beforeCall = (method) => {
      if (method !== "CommitOffset" || ++count < 2) return;
      throw new StatusError(Code.FAILED_PRECONDITION, "3 records are unfinished");
    };
    const { code, out, err } = await runOnServer("offsets", "reset", "shop", "--to", "0");
    assert.equal(code, 1);
    assert.equal(out, 'partition 0 of source "shop" reset from 5 to 0\n');
    assert.match(err, /^partition 1 of source "shop" was not reset: .*3 records are unfinished\n$/);
  }));

Deno.test("offsets reset checks the expected offset, also for a node that does not", () =>
  withServer(async (server, runOnServer) => {
    server.offsets.set("shop", { 0: "9" });
    const reset = (...flags: string[]) =>
      runOnServer("offsets", "reset", "shop", "--to=1", ...flags);
    const { code, err } = await reset("--partition=0", "--if-offset=5");
    assert.deepEqual([code, err], [
      1,
      "offset 5 was expected, but it is 9 now; if it keeps rising, stop its reader or disable its pipeline first\n",
    ]);
    assert.equal((await reset("--if-offset=9")).err, "--if-offset: requires --partition\n");
    assert.deepEqual(server.offsets.get("shop"), { 0: "9" });
    assert.equal((await reset("--partition=0", "--if-offset=9")).code, 0);
  }));

Deno.test("offsets delete forgets a source or one partition", () =>
  withServer(async (server, runOnServer) => {
    server.offsets.set("shop", { 0: "5", 1: "6", 2: "7" });
    const remove = (...flags: string[]) => runOnServer("offsets", "delete", "shop", ...flags);
    assert.equal(
      (await remove("--partition", "0")).out,
      "offsets of 1 partition of shop deleted\n",
    );
    const again = await remove("--partition", "0");
    assert.deepEqual([again.code, again.err], [1, 'source "shop" has no offset in partition 0\n']);
    assert.equal((await remove()).out, "offsets of 2 partitions of shop deleted\n");
    assert.equal((await remove()).err, 'source "shop" has no offset\n');
  }));

Deno.test("invalid numbers and missing flags are usage errors", () =>
  withServer(async (server, runOnServer) => {
    server.offsets.set("shop", { 0: "5" });
    const failure = async (...args: string[]) => {
      const { code, err } = await runOnServer("offsets", ...args);
      assert.equal(code, 2, err);
      return err;
    };
    assert.equal(
      await failure("reset", "shop"),
      "--to: is required by offsets reset, for example --to 0\n",
    );
    for (const to of ["-1", "1e3", "0x10", "18446744073709551616", "1.5", "9".repeat(1_000)]) {
      assert.match(
        await failure("reset", "shop", `--to=${to}`),
        /^--to: must be a number from 0 to/,
      );
    }
    const partition = await failure("delete", "shop", "--partition", "4294967296");
    assert.equal(
      partition,
      '--partition: must be a number from 0 to 4294967295, got "4294967296"\n',
    );
    assert.match(await failure("delete", "shop", "--to", "1"), /^--to: not supported/);
    assert.deepEqual(server.offsets.get("shop"), { 0: "5" });
    const unknown = await runOnServer("offsets", "reset", "nope", "--to", "1");
    assert.deepEqual([unknown.code, unknown.err], [1, 'source "nope" has no offset\n']);
  }));
