import assert from "node:assert/strict";
import * as fc from "fast-check";
import { findStep, openStep } from "../../../../lib/engine/catalog/mod.ts";
import { outputsOf, RecordList } from "../../../../lib/model/record/mod.ts";
import { record, testContext, withFolder } from "../../../../lib/steps/fixtures_test.ts";
import { Slices } from "../../../../lib/steps/in_slices.ts";
import { runPass } from "../../../../lib/transforms/pass.ts";
import { TRANSFORMS } from "../../../../lib/transforms/transforms.ts";
import { isObject, nameOf, object, print, removeSpace, style, type Tree } from "./json_tree.ts";
import { DeadLetter, LOOKUP_ROW, type PlainStep, plainStep } from "./plain_steps.ts";

function pathsIn(tree: Tree): string[] {
  if (!isObject(tree)) return Array.isArray(tree) ? tree.flatMap(pathsIn) : [];
  return tree.fields.flatMap((field) => [
    nameOf(field),
    ...pathsIn(field[1]).map((path) => `${nameOf(field)}.${path}`),
  ]);
}

/** The reference knows no similar names, so the steps that hide data ignore all `paths`. */
async function runReal(steps: PlainStep[], records: RecordList, folder: string, paths: string[]) {
  if (steps.length === 0) return { records, deadCount: 0 };
  const opened = steps.map(({ name, options }) => {
    const written = name === "lookup" ? { ...options, file: `${folder}/rows.jsonl` } : options;
    const kind = findStep("transform", name)!;
    const ignored = kind.hides && { ignore: paths };
    return openStep(kind, { ...written, ...ignored }, testContext({ folder }));
  });
  const outcome = await runPass(opened.map(({ join }, i) => ({ id: `${i}`, join })), records, {
    slices: new Slices(testContext()),
    signal: new AbortController().signal,
    isTraced: false,
    maxGrowthBytes: Infinity,
    recordGrowthBytes: Infinity,
  });
  await Promise.all(opened.map((it) => it.close()));
  if ("error" in outcome) throw outcome.error;
  const deadCount = outcome.results.reduce(
    (sum, it) =>
      sum + (it.kind === "outputs" ? it.inner?.length ?? 0 : Number(it.kind === "failed")),
    0,
  );
  return { records: outputsOf(outcome.results), deadCount };
}

type Original = { isDead: boolean };

/** The steps of one pass. `effective` gets those that have changed or dropped a record. */
function runPlain(steps: PlainStep[], inputs: Tree[], effective: Set<string>, paths: Set<string>) {
  let deadCount = 0;
  const seen = steps.map(() => new Map<string, Original>());
  /** `originals`: the forms of the record at the earlier steps. */
  const runFrom = (at: number, tree: Tree, originals: Original[]): Tree[] => {
    const step = steps[at];
    if (step === undefined) return [tree];
    for (const path of pathsIn(tree)) paths.add(path).add(path.replace(/^\.+/, ""));
    const own = { isDead: false };
    const isFirst = (key: string) =>
      seen[at]!.get(key)?.isDead !== false && !!seen[at]!.set(key, own);
    try {
      const outputs = step.run(tree, isFirst);
      if (print(outputs) !== print([tree])) effective.add(step.name);
      return outputs.flatMap((it) => runFrom(at + 1, it, [...originals, own]));
    } catch (error) {
      if (!(error instanceof DeadLetter)) throw error;
      deadCount++;
      if (step.name === "check") effective.add(step.name);
      for (const it of originals) it.isDead = true;
      return [];
    }
  };
  return { trees: inputs.flatMap((it) => runFrom(0, it, [])), deadCount };
}

/** The stars of a masked object count its spaces too. */
function normalize(text: string): string {
  return removeSpace(text).replaceAll(/\*+/g, "*");
}

const scenario = fc.record({
  /** The reference knows neither the exact stars, nor the columns that a miss of `lookup` gets. */
  steps: fc.array(plainStep, { minLength: 1, maxLength: 5 }).filter((steps) =>
    !/mask.*dedupe|lookup.*flatten/.test(steps.map(({ name }) => name).join())
  ),
  /** A second pass gets the texts and layouts that the first has kept. */
  firstPassCount: fc.integer({ min: 1, max: 5 }),
  /** Each object occurs twice, so the second finds the layouts of the first. */
  inputs: fc.array(fc.tuple(object, style, style), { minLength: 12, maxLength: 12 }),
});

Deno.test("any steps on any objects give the digits, order and dead letters of a plain reference", () =>
  withFolder(async (folder) => {
    await Deno.writeTextFile(`${folder}/rows.jsonl`, print(LOOKUP_ROW));
    const effective = new Set<string>();
    const property = fc.property(scenario, async ({ steps, firstPassCount, inputs }) => {
      const texts = new Map<Tree, string>(
        inputs.flatMap(([it, ...styles]) =>
          styles.map((style) => [{ ...it }, print(it, style)] as const)
        ),
      );
      const records = [...texts.values()].map((text, i) => record(text, { sequence: i + 1 }));
      const found = new Set<string>();
      const before = runPlain(steps.slice(0, firstPassCount), [...texts.keys()], effective, found);
      const { trees, deadCount } = runPlain(
        steps.slice(firstPassCount),
        before.trees,
        effective,
        found,
      );
      const paths = [...found].filter(Boolean);
      const first = await runReal(
        steps.slice(0, firstPassCount),
        RecordList.of(records),
        folder,
        paths,
      );
      const second = await runReal(steps.slice(firstPassCount), first.records, folder, paths);
      const outputs = Array.from(second.records, ({ text }) => text);
      assert.deepEqual(outputs.map(normalize), trees.map((it) => normalize(print(it))));
      assert.equal(first.deadCount + second.deadCount, before.deadCount + deadCount);
      // A record that no step has rebuilt keeps its spaces too.
      assert.deepEqual(outputs, trees.map((it, i) => texts.get(it) ?? outputs[i]));
    });
    const names = new Set([...TRANSFORMS.map(({ name }) => name), "lookup"]);
    await fc.assert(property, { numRuns: 600 });
    assert.deepEqual(effective, names);
  }));
