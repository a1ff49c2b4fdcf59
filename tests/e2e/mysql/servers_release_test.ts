// These tests share one server of MySQL, and one of MariaDB.

import { testWithMysql } from "../../support/mysql/start.ts";
import { testContract } from "./contract_steps.ts";
import { testWithoutGetLock } from "./galera_steps.ts";
import { testLookups } from "./lookup_steps.ts";
import { testReplaceProof } from "./replace_steps.ts";
import { testWholeReads } from "./whole_steps.ts";
import { testZones } from "./zone_steps.ts";

testWithMysql("jobs, lookups and zones with MySQL", async (t, server) => {
  await t.step("replace", (t) => testReplaceProof(t, server));
  await t.step("a server that refuses get_lock", () => testWithoutGetLock(server));
  await t.step("whole reads", (t) => testWholeReads(t, server));
  await t.step("lookups", (t) => testLookups(t, server));
  await t.step("time zones", (t) => testZones(t, server));
  if (server.flavor === "MariaDB") await t.step("the contract", (t) => testContract(t, server));
});
