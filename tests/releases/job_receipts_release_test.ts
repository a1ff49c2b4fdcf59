import assert from "node:assert/strict";
import { join } from "@std/path";
import { checkOut, RELEASE_0_5_0 } from "../cluster/released_program.ts";
import { range, Receiver } from "../cluster/webhooks.ts";
import { once, writeManifest } from "../support/jobs.ts";
import { runCommand, withTempDir } from "../support/nodes.ts";

Deno.test("a job repeats nothing that a sink has written in a run of 0.5.0", () =>
  withTempDir(async (folder) => {
    await using web = new Receiver();
    const old = await checkOut(join(folder, "old"), RELEASE_0_5_0);
    const path = (name: string) => join(folder, name);
    const orders = range(1, 3).map((i) => ({ items: [{ n: 2 * i - 1 }, { n: 2 * i }] }));
    await Deno.writeTextFile(path("in"), orders.map((it) => `${JSON.stringify(it)}\n`).join(""));
    const file = (name: string) => `file: { path: ${path(name)}, format: jsonl }`;
    const sinks = [
      `{ ${file("parts")} }`,
      `{ from: source, ${file("whole")} }`,
      `{ http: { url: "${web.url("web")}", batch: json } }`,
    ];
    await writeManifest(
      folder,
      `source: { ${file("in")} }, steps: [{ split: { field: items } }], sinks: [${sinks}]`,
    );
    const flags = ["--data-dir", path("data"), "--timeout", "1s"];
    const first = await runCommand([...old.command, "once", "-f", path("job.yaml"), ...flags], {
      cwd: old.cwd,
    });
    assert.equal(first.code, 1, first.stderr);
    const read = () => Promise.all(["parts", "whole"].map((it) => Deno.readTextFile(path(it))));
    const written = await read();
    assert.deepEqual(written.map((text) => text.split("\n").length - 1), [6, 3]);

    assert.equal((await once(folder, flags)).code, 1);
    web.status = 200;
    assert.equal((await once(folder, flags)).code, 0);
    assert.deepEqual(await read(), written);
    assert.deepEqual(web.numbers("web"), range(1, 6));
  }));
