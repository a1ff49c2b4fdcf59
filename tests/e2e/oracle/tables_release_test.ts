import { freshSeed } from "../../support/fresh_seeds.ts";
import { ENGINES, testCases } from "./cases.ts";

let seed = freshSeed();

for (const source of ENGINES) {
  for (const target of ENGINES) {
    const pair = `${source}:${target}` as const;
    const syncCount = pair === "postgres:postgres" ? 30 : 15;
    testCases(`histories of ${source} leave ${target} equal to the model`, [
      `copy:${pair}:both:2:${seed++}`,
      `replace:${pair}:both:4:${seed++}`,
      `key:${pair}:both:4:${seed++}`,
      `sync:${pair}:both:${syncCount}:${seed++}`,
      `masked:${pair}:both:4:${seed++}`,
    ]);
  }
}
