import assert from "node:assert/strict";
import { type StepResult, StepUnavailableError } from "./step.ts";
import {
  type ErrorCause,
  TargetError,
  WriteError,
  type Writer,
  writeRecords,
} from "./write_records.ts";

type Item = { readonly index: number; readonly name: string };

/** Writes one item per letter to a system that answers a write with what `refuse` returns. */
async function write(
  names: string,
  refuse: (items: readonly Item[], stored: string) => Error | undefined,
  { targets, ...options }: Partial<Omit<Writer, "targets">> & {
    readonly targets?: { readonly of: (item: Item) => string; readonly maxFailing?: number };
  } = {},
) {
  const items = [...names].map((name, index) => ({ index, name }));
  let stored = "";
  const attempt = (positions: readonly number[]) => {
    const some = positions.map((i) => items[i]!);
    const error = refuse(some, stored);
    const written = some.filter((it) =>
      !error || error instanceof WriteError && error.written.has(it.index)
    );
    stored += written.map(({ name }) => name).join("");
    return error ? Promise.reject(error) : Promise.resolve();
  };
  const writer = {
    write: attempt,
    writeNothing: () => attempt([]),
    ...options,
    targets: targets && { ...targets, of: (i: number) => targets.of(items[i]!) },
  };
  try {
    const results = await writeRecords(items.map(() => undefined), writer);
    return { results: results.map(describe).join(" "), stored };
  } catch (error) {
    assert(error instanceof StepUnavailableError);
    return { results: error.results.map(describe).join(" "), stored, blocked: error.message };
  }
}

function describe(result: StepResult | undefined): string {
  if (result?.kind !== "failed") return result?.kind ?? "open";
  if (result.isOfTarget) return "waits";
  return result.isInconclusive ? "retry" : "dead";
}

const refuseX = (cause: ErrorCause) => (items: readonly Item[]) =>
  items.some(({ name }) => name === "x") ? new WriteError("no x", cause) : undefined;

Deno.test("a record that fails alone before a success is dead, whatever the error", async () => {
  assert.deepEqual(await write("axxxxbc", refuseX("unknown")), {
    results: "done dead dead dead dead done done",
    stored: "abc",
  });
});

Deno.test("without a later success, only an error about the record makes it dead", async () => {
  assert.equal((await write("ax", refuseX("unknown"))).results, "done retry");
  assert.equal((await write("ax", refuseX("record"))).results, "done dead");
  assert.equal((await write("xa", refuseX("transient"))).results, "retry done");
});

Deno.test("an error that a write without records gets too blocks the stage", async () => {
  const full = (_: unknown, stored: string) =>
    stored ? new WriteError("full", "unknown") : undefined;
  const refuse = (items: readonly Item[], stored: string) =>
    items.length > 2 ? new WriteError("large", "load") : full(items, stored);
  assert.deepEqual(await write("abcd", refuse), {
    results: "done done open open",
    stored: "ab",
    blocked: "full",
  });
});

Deno.test("a record that fails alone only once is written in its place", async () => {
  let failures = 2;
  const refuse = (items: readonly Item[]) =>
    items[0]?.name === "a" && failures-- > 0 ? new WriteError("deadlock", "unknown") : undefined;
  assert.deepEqual(await write("ab", refuse), { results: "done done", stored: "ab" });
});

Deno.test("a record that is too slow alone blocks the stage and is not dead", async () => {
  assert.deepEqual(await write("axb", refuseX("load")), {
    results: "done open open",
    stored: "a",
    blocked: "no x",
  });
});

Deno.test("what a refused write has stored is not written again", async () => {
  const refuse = (items: readonly Item[]) => {
    const others = new Set(items.map(({ index }) => index).filter((index) => index % 2 === 0));
    return refuseX("record")(items) && new WriteError("no x", "record", others);
  };
  assert.deepEqual(await write("axbcd", refuse), {
    results: "done dead done done done",
    stored: "abdc",
  });
});

const BY_LETTER = { targets: { of: ({ name }: Item) => name.toLowerCase() } };
const lacks = (names: string, refuses?: "some" | "missing") => (items: readonly Item[]) =>
  items.some(({ name }) => names.includes(name)) ? new TargetError("missing", refuses) : undefined;

Deno.test("the records of a failing target are dead once another target takes a later one", async () => {
  assert.deepEqual(await write("axxybxc", lacks("xy"), BY_LETTER), {
    results: "done dead dead dead done dead done",
    stored: "abc",
  });
  assert.equal((await write("Xxa", lacks("X", "some"), BY_LETTER)).results, "dead done done");
  assert.equal((await write("ax", lacks("x", "missing"), BY_LETTER)).results, "done dead");
  assert.equal((await write("xy", lacks("xy", "missing"), BY_LETTER)).results, "waits waits");
});

Deno.test("without that they wait, and a sink with one target blocks at once", async () => {
  assert.deepEqual(await write("axyx", lacks("xy"), BY_LETTER), {
    results: "done waits waits waits",
    stored: "a",
    blocked: "missing",
  });
  assert.equal((await write("xa", lacks("x"))).results, "open open");
  const few = { targets: { ...BY_LETTER.targets, maxFailing: 2 }, maxItems: 1 };
  assert.equal((await write("xya", lacks("xy"), few)).results, "waits waits open");
});

Deno.test("an outage of all targets kills nothing, wherever it starts and ends", async () => {
  for (const concurrency of [1, 4]) {
    for (let start = 0; start < 6; start++) {
      for (let end = start + 1; end < 12; end++) {
        let count = 0;
        const refuse = () => count++ >= start && count <= end ? new TargetError("403") : undefined;
        const options = { ...BY_LETTER, maxItems: 1, concurrency };
        const { results, stored } = await write("abAcBd", refuse, options);
        assert.doesNotMatch(results, /dead/, `${start} to ${end}`);
        if (concurrency === 1) assert.doesNotMatch(stored, /A.*a|B.*b/);
      }
    }
  }
});

Deno.test("a stop ends a call after the open write", async () => {
  const options = { maxItems: 2, isStopping: () => true };
  assert.equal((await write("abc", () => undefined, options)).results, "done done open");
});
