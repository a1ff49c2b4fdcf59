import assert from "node:assert/strict";
import { testMirrors } from "../../support/postgres/mirror.ts";
import { runTool } from "../../support/postgres/programs.ts";
import { runCases, T } from "./cases.ts";
import { LAKE_CASES } from "./lake_cases.ts";
import { testDeletedRows, testReadAgain } from "./read_again_steps.ts";
import { CASES_OF_18, READING_CASES } from "./reading_cases.ts";
import { SCHEMA_CASES } from "./schema_cases.ts";

testMirrors("a mirror becomes equal, or says why not", "installed", async (t, mirrors) => {
  // This step copies all databases of the server, so it runs before the cases create theirs.
  await t.step("a server that went back blocks, also when its log has grown", async () => {
    const { server } = mirrors;
    await using m = await mirrors.create("back");
    await m.from(T);
    await m.apply();
    await m.equal();
    await m.from("checkpoint");
    await server.stop();
    await runTool("cp", ["-a", "data", "earlier"], server.dir);
    await server.start();
    await m.from("insert into t values (4, 'lost')");
    await m.equal();
    await m.to("delete from t where id = 4");
    // It returns when the position is committed.
    assert.equal((await m.post("verify")).equal, false);
    await m.whileStopped(async () => {
      await server.stop();
      await runTool("sh", ["-c", "rm -r data && mv earlier data"], server.dir);
      await server.start();
      await m.from(
        "insert into t values (5, 'skipped'); create table filler as select generate_series(1, 50000)",
      );
    });
    await m.says(/server has lost transactions.*public\.t.*offsets delete/);
  });

  await runCases(t, mirrors, { ...READING_CASES, ...SCHEMA_CASES, ...LAKE_CASES });

  await t.step("rows that are read again count once", () => testReadAgain(mirrors));

  await t.step(
    "rows that are deleted while they wait are delivered, and keep their dead letters",
    () => testDeletedRows(mirrors),
  );
});

testMirrors(
  "a mirror becomes equal, or says why not",
  "18",
  (t, mirrors) => runCases(t, mirrors, CASES_OF_18),
);
