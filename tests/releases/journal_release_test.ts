import { existsSync } from "node:fs";
import { join } from "@std/path";
import { DIR, RELEASES } from "./release.ts";
import { checkJournal, JOURNAL_FILE } from "./released_journal.ts";

for (const release of RELEASES.filter((it) => existsSync(join(DIR, it, JOURNAL_FILE)))) {
  Deno.test(`the last step of a cut-over compares the rows that ${release} has noted`, () =>
    checkJournal(join(DIR, release, JOURNAL_FILE)));
}
