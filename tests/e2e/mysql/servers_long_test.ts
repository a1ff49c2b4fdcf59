// These tests of the steps for MySQL and MariaDB share one server of each.

import { testWithMysql } from "../../support/mysql/start.ts";
import { testChanges } from "../sync/cases.ts";
import { mysqlOpener } from "../sync/pair.ts";
import { testChangesSource, testFailover } from "./changes_steps.ts";
import { testExactlyOnce } from "./exactly_once_steps.ts";
import { testMirrors } from "./mirror_steps.ts";
import { testPolling } from "./polling_steps.ts";
import { testRenamedColumns } from "./renamed_columns_steps.ts";
import { testSink } from "./sink_steps.ts";

testWithMysql("the steps for MySQL", async (t, server) => {
  await t.step("the sink", (t) => testSink(t, server));
  await t.step("exactly once", (t) => testExactlyOnce(t, server));
  await t.step("the polling source", (t) => testPolling(t, server));
  if (server.flavor === "MariaDB") {
    await t.step("renamed columns", (t) => testRenamedColumns(t, server));
  }
  await t.step("the source of changes", (t) => testChangesSource(t, server));
  await t.step("mirrors", (t) => testMirrors(t, server));
  await t.step("a sync", (t) => testChanges(t, mysqlOpener(server), mysqlOpener(server)));
  // It ends the server.
  await t.step("changes continue on a replica that takes over", () => testFailover(server));
});
