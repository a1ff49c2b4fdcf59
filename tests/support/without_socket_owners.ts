// The program as on macOS and Windows, where a socket does not tell its user.

import { fromFileUrl } from "@std/path";
import { main } from "../../main.ts";
import { type Program, ROOT, sourceProgram } from "../../scripts/program.ts";

export const WITHOUT_SOCKET_OWNERS: Program = {
  command: sourceProgram(ROOT).command.with(-1, fromFileUrl(import.meta.url)),
  cwd: ROOT,
};

if (import.meta.main) Deno.exit(await main(() => undefined));
