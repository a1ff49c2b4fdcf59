import { testWithMysql } from "../../support/mysql/start.ts";
import { testSeededPairs } from "./seeded_pairs.ts";

testWithMysql(
  "cells change nothing that a copy writes or reports",
  (t, server) => testSeededPairs(t, server, "2"),
  ["MariaDB"],
);
