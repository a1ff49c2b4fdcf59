import { withTempDir } from "../../support/nodes.ts";
import { type LiveInputs, startLocalInputs } from "./live_inputs.ts";
import { checkInJobs, checkOnNode } from "./live_runs.ts";

/** Each start waits for a rotated file to be quiet, so only the release tier has one. */
async function startQuickInputs(stack: AsyncDisposableStack, folder: string): Promise<LiveInputs> {
  const { "rotated-file": _, ...inputs } = await startLocalInputs(stack, folder);
  return inputs;
}

Deno.test("files, objects and APIs that grow arrive once over restarts, disable and enable", () =>
  withTempDir(async (folder) => {
    await using stack = new AsyncDisposableStack();
    await checkOnNode(folder, await startQuickInputs(stack, folder), 2);
  }));

Deno.test("files, objects and APIs that grow arrive once over the runs of a job", () =>
  withTempDir(async (folder) => {
    await using stack = new AsyncDisposableStack();
    await checkInJobs(folder, await startQuickInputs(stack, folder), 3);
  }));
