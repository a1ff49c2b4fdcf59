// Short histories. `dialects` covers `--replace` and `--key`, and `mysql/servers_long_test.ts` runs a mirror.

import { testCases } from "./cases.ts";

testCases("short histories of files leave their targets equal to the model", [
  "dialects:csv:postgres:copy:4:1",
  "dialects:csv:sqlite:copy:4:2",
  "files:csv:sqlite:both:5:1",
]);

testCases("short histories of tables leave their targets equal to the model", [
  "cursor:same:postgres:both:5:1",
  "sync:postgres:postgres:both:2:1",
]);
