import { freshSeed } from "../../support/fresh_seeds.ts";
import { type Case, ENGINES, testCases } from "./cases.ts";

let seed = freshSeed();

for (const target of ENGINES) {
  const others = ENGINES.filter((it) => it !== target);
  testCases(`histories with cursors leave ${target} equal to the model`, [
    `cursor:same:${target}:copy:30:${seed++}`,
    `cursor:same:${target}:once:30:${seed++}`,
    `cursor:same:${target}:both:30:${seed++}`,
    ...others.map((source): Case => `cursor:${source}:${target}:both:8:${seed++}`),
  ]);
}
