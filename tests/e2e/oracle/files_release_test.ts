import { freshSeed } from "../../support/fresh_seeds.ts";
import { ENGINES, testCases } from "./cases.ts";

let seed = freshSeed();

for (const target of ENGINES) {
  testCases(`histories of files leave ${target} equal to the model`, [
    `dialects:csv:${target}:copy:24:${seed++}`,
    `files:csv:${target}:copy:30:${seed++}`,
    `files:csv:${target}:once:30:${seed++}`,
    `files:csv:${target}:both:30:${seed++}`,
  ]);
}
