import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import type { FileLoad } from "../../steps/mod.ts";
import { fileOf } from "../../formats/input.ts";
import { findMarks, readContent } from "./content.ts";
import { type ListedFile, loadedUpTo } from "../../formats/files/listing.ts";
import { type FileReads, matchFiles, type MatchRules } from "./match_files.ts";

const OPTIONS = { name: "a.csv", skipRows: 0 };
const READS: FileReads = {
  readContents: async (files) =>
    new Map(
      await Array.fromAsync(files, async (it) =>
        [it, await readContent(await it.open(), OPTIONS)] as const),
    ),
  findMarks: async (file, marks) => findMarks(await file.open(), OPTIONS, marks),
};
const PLAIN = { hasKey: false, hasAppend: false, hasFileColumn: false, scopeOf: () => "" };

/** A night is such as `a=12 b.gz=3`, with a digit for each row. Returns the rows that are loaded, and `!` for a refusal. */
async function load(nights: string[], rules: Partial<MatchRules> = {}): Promise<string> {
  const list = new Map<string, FileLoad>();
  let loaded = "";
  for (const [day, night] of nights.entries()) {
    const texts = new Map(
      night.split(" ").map((version): [ListedFile, string] => {
        const [name = "", rows = ""] = version.split("=");
        const text = ["id", ...rows, ""].join("\n");
        const bytes = name.endsWith(".gz") ? gzipSync(text) : Buffer.from(text);
        return [{
          path: name,
          name,
          size: bytes.length,
          modifiedMs: day * 1_000,
          version,
          open: () => Promise.resolve({ ...fileOf(bytes), [Symbol.dispose]() {} }),
        }, text];
      }),
    );
    const matches = await matchFiles(
      [...texts.keys()],
      [...list.values()],
      { ...PLAIN, ...rules },
      READS,
    );
    for (const { file, load, finding } of matches) {
      const text = texts.get(file)!;
      list.set(load.id, load);
      if (finding.kind === "refused") loaded += "!";
      if (load.isComplete) continue;
      loaded += text.slice(load.settled).replaceAll(/\D/g, "");
      const mark = (await readContent(await file.open(), OPTIONS)).end;
      list.set(load.id, {
        ...loadedUpTo(load, text.length),
        mark,
        order: loaded.length,
        isComplete: true,
      });
    }
  }
  return loaded;
}

Deno.test("rows are loaded once, however their file is renamed, compressed, copied or extended", async () => {
  for (
    const nights of [
      ["a=123", "a.gz=123"],
      ["a=12", "a.gz=123", "b=12"],
      ["a.gz=1", "a.gz=1 b.gz=123"],
      ["a=123 b=123", "c=123"],
      ["a=1 b=12 c=123"],
      ["log=1", "a=12 log=3"],
      ["log=1", "log=2 old1=1", "log=3 old1=2 old2=1"],
      ["a=1 b=1", "a=12 b=1", "a=12 b=13"],
    ]
  ) assert.equal(await load(nights), "123", nights.join(" / "));
});

Deno.test("a replaced file needs a key or --append", async () => {
  assert.equal(await load(["a=12", "a=13 b=4"]), "12!4");
  for (const rules of [{ hasKey: true }, { hasAppend: true }]) {
    assert.equal(await load(["a=1", "a=2", "a=1"], rules), "121");
  }
});

Deno.test("with a key, an export that undoes the last one is loaded, and an old one is not", async () => {
  assert.equal(await load(["a=1", "b=2", "c=1"], { hasKey: true }), "121");
  assert.equal(await load(["a=1", "a=1 b=2 c=1"], { hasKey: true }), "121");
  assert.equal(await load(["a=1 b=2", "a.gz=1 a2=1 b=2"], { hasKey: true }), "12");
  assert.equal(await load(["a=1", "a=1 b=2", "a=3 a1=14 b=2"], { hasKey: true }), "1234");
});

Deno.test("equal files are loaded with --append, or if their names add to their rows", async () => {
  for (
    const rules of [{ hasAppend: true }, { hasFileColumn: true }, {
      scopeOf: (it: string) => it[0]!,
    }]
  ) {
    assert.equal(await load(["a=1", "a.gz=1 b=1"], rules), "11");
  }
});

Deno.test("a file in another letter case is the same file where the system takes it so", async () => {
  const rules = { nameKey: (name: string) => name.toLowerCase() };
  assert.equal(await load(["a=12", "A=13"], rules), "12!");
  assert.equal(await load(["a=12", "A=123"], rules), "123");
  assert.equal(await load(["a=12", "a=12 A=3"], rules), "123");
  assert.equal(await load(["a=12", "A=3"]), "123");
});
