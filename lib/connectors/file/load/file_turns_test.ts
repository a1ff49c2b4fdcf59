import assert from "node:assert/strict";
import { NO_BYTES } from "../../../base/mod.ts";
import { testContext } from "../../../steps/fixtures_test.ts";
import { FileTurns } from "./file_turns.ts";

/** Starts the files in reverse order. Returns the files that were read, and the error of each. */
async function readWithFailure(isStrict: boolean) {
  const turns = new FileTurns(isStrict);
  turns.add(["a", "bad", "c"]);
  const order: string[] = [];
  const read = {
    partition: 0,
    from: { sequence: 0n, position: NO_BYTES },
    push: () => Promise.resolve(),
    signal: new AbortController().signal,
  };
  const runs = ["c", "bad", "a"].map((name) =>
    turns.run(name, read, testContext(), () => {
      order.push(name);
      return name === "bad" ? Promise.reject(new Error("damaged")) : Promise.resolve();
    }).then(() => "", (error: Error) => error.message)
  );
  return { errors: (await Promise.all(runs)).reverse(), order };
}

Deno.test("files take turns, and one that fails holds up no other", async () => {
  const expected = { errors: ["", "damaged", ""], order: ["a", "bad", "c"] };
  assert.deepEqual(await readWithFailure(false), expected);
});

Deno.test("with a key, the files after a failure are not read", async () => {
  const { errors, order } = await readWithFailure(true);
  assert.deepEqual(order, ["a", "bad"]);
  assert.match(errors[2] ?? "", /^the files after bad are not read/);
});
