import { testWithMysql } from "../../support/mysql/start.ts";
import { testCursor, testNewFiles } from "./increments.ts";
import { testPlans } from "./plans.ts";
import { type Target, testReplace } from "./whole_writes.ts";

testWithMysql("a job replaces the rows of a table", async (t, server) => {
  const target: Target = {
    location: server.url,
    sink: ["mysql", `url: "${server.url}"`],
    run: (statements) => server.run(statements),
    tables: () => server.run("show tables"),
  };
  await testReplace(t, target);
  await testPlans(t, target);
  await testNewFiles(t, target);
  await testCursor(t, target);
});
