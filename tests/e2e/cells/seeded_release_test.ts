import { testWithMysql } from "../../support/mysql/start.ts";
import { testSeededPairs } from "./seeded_pairs.ts";

const SEEDS = { MySQL: "0..12", MariaDB: "13..18" };

testWithMysql(
  "cells change nothing that many seeded copies write or report",
  (t, server) => testSeededPairs(t, server, SEEDS[server.flavor]),
);

testWithMysql(
  "cells change nothing that copies of plain and awkward values write or report",
  (t, server) => testSeededPairs(t, server, "0..1"),
  ["MariaDB"],
);
