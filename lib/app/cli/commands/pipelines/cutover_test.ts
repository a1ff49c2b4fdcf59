import assert from "node:assert/strict";
import { Server, ServerCredentials, type ServerWritableStream } from "@grpc/grpc-js";
import type { CutoverResult } from "../../../../../proto/gen/conveyor_etl/router/CutoverResult.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { type CommandResult, run } from "../../fixtures_test.ts";

/** Runs `cutover move` against a node that answers every call with `result`. */
async function cutover(
  result: CutoverResult,
  ...flags: string[]
): Promise<CommandResult & { readonly calls: readonly string[] }> {
  const { PlanCutover, PrepareCutover, FinishCutover } = loadProtos().admin;
  const calls: string[] = [];
  const answer = (name: string) => (stream: ServerWritableStream<unknown, unknown>) => {
    calls.push(name);
    stream.write({ result: { advice: "delete it", ...result } });
    stream.end();
  };
  const server = new Server();
  server.addService({ PlanCutover, PrepareCutover, FinishCutover }, {
    PlanCutover: answer("plan"),
    PrepareCutover: answer("prepare"),
    FinishCutover: answer("finish"),
  });
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync(
      "127.0.0.1:0",
      ServerCredentials.createInsecure(),
      (error, port) => error ? reject(error) : resolve(port),
    )
  );
  try {
    return { ...await run(["cutover", "move", ...flags, "--server", `127.0.0.1:${port}`]), calls };
  } finally {
    await new Promise((resolve) => server.tryShutdown(resolve));
  }
}

Deno.test("the result of a cut-over is short, and starts with what is missing", async () => {
  const names = ["a", "b", "c", "d"];
  const { code, out } = await cutover({
    schema_origin: "source",
    left_out: ["policy p", "comments"],
    missing: [{ name: "policy p", topic: "policies" }],
    differences: [...names, "e"],
    difference_topics: [...names.map(() => "collations"), "counters"],
  });
  assert.equal(code, 0);
  assert.deepEqual(out.trim().split("\n\n"), [
    "Missing:\n  policy p",
    "Differences:\n  a\n  b\n  and 2 more (collations); --plan lists all\n  e",
    "Left out:\n  comments",
    "0 tables with 0 rows verified, and pipeline move disabled\n" +
    "the target lacks 1 object of the source; the application can fail without it\nthen delete it",
  ]);
});

Deno.test("a trigger that would fire for the mirror is created after the application's stop", async () => {
  const muted = { missing: [{ name: "trigger t", topic: "triggers" }] };
  const firing = { ...muted, differences: ["triggers wait"], difference_topics: ["downtime"] };
  assert.match((await cutover(muted, "--prepare")).out, /create what is missing, stop the/);
  assert.match((await cutover(firing, "--prepare")).out, /stop the application, .* create what/);
});
