import { testWithMysql } from "../../support/mysql/start.ts";
import { testReplace } from "./whole_writes.ts";

testWithMysql("a job replaces the rows of a table", (t, server) =>
  testReplace(t, {
    location: server.url,
    sink: ["mysql", `url: "${server.url}"`],
    run: (statements) => server.run(statements),
    tables: () => server.run("show tables"),
  }));
