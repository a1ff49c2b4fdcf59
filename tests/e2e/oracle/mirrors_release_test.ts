import { freshSeed } from "../../support/fresh_seeds.ts";
import { testCases } from "./cases.ts";

let seed = freshSeed();

for (const source of ["postgres", "postgres18"]) {
  testCases(`mirrors of ${source} become equal to the model`, [
    `mirror:${source}:postgres+lake:node:240:${seed++}`,
  ]);
}

for (const engine of ["mysql", "mariadb"]) {
  testCases(`mirrors from and to ${engine} become equal to the model`, [
    `mirror:${engine}:postgres+${engine}:node:160:${seed++}`,
    `mirror:postgres:${engine}+sqlite:node:160:${seed++}`,
  ]);
}
