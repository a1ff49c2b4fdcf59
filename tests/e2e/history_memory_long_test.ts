import assert from "node:assert/strict";
import { runDeno } from "../support/nodes.ts";

const SCRIPT = `
import { fullHistory } from "${new URL(
  "../../lib/engine/history/fixtures_test.ts",
  import.meta.url,
)}";
const used = async () => {
  for (let i = 0; i < 3; i++) gc(), await new Promise((resolve) => setTimeout(resolve));
  const { heapUsed, external } = Deno.memoryUsage();
  return heapUsed + external;
};
const before = await used();
const history = fullHistory(Array.from({ length: 300 }, (_, i) => "p" + i), 1e12, 26);
console.log("%d %d", await used() - before, history.read("p299", 0).points.length);
`;

Deno.test("300 pipelines with a full history take at most 20 MiB", async () => {
  const { stdout, stderr } = await runDeno(["eval", "--v8-flags=--expose-gc", SCRIPT]);
  const [bytes = NaN, points = NaN] = stdout.split(" ").map(Number);
  assert.ok(points >= 1_440 && bytes > 10 * 2 ** 20 && bytes < 20 * 2 ** 20, stdout + stderr);
});
