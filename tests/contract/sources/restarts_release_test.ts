import assert from "node:assert/strict";
import { withTempDir } from "../../support/nodes.ts";
import { runOnNodes } from "./runs.ts";
import { startSystems } from "./systems.ts";

for (
  const restart of [{ size: 1, end: "stop" }, { size: 3, end: "stop" }, {
    size: 3,
    end: "kill",
  }] as const
) {
  Deno.test(`the records of every source outlive their input: ${restart.end} ${restart.size} nodes`, () =>
    withTempDir(async (folder) => {
      await using stack = new AsyncDisposableStack();
      const systems = await startSystems(stack, folder);
      await systems.fill();
      const [flowing, restarted] = await runOnNodes(systems, folder, restart);
      assert.deepEqual(restarted, flowing);
    }));
}
