import { freshSeed } from "../../support/fresh_seeds.ts";
import { testWithMysql } from "../../support/mysql/start.ts";
import { testSeededPairs } from "./seeded_pairs.ts";

const FIRST = freshSeed();
/** Each has an odd and an even seed. */
const SEEDS = { MySQL: `${FIRST}..${FIRST + 1}`, MariaDB: `${FIRST + 2}..${FIRST + 3}` };

testWithMysql(
  "cells change nothing that copies with new seeds write or report",
  (t, server) => testSeededPairs(t, server, SEEDS[server.flavor]),
);

testWithMysql(
  "cells change nothing that copies of plain and awkward values write or report",
  (t, server) => testSeededPairs(t, server, server.flavor === "MariaDB" ? "0..2" : "0..1"),
);
