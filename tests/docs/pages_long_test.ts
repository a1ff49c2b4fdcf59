// The commands of all other pages do what they say.

import { PAGES, testCommands } from "./commands.ts";

/** docs_test.ts and `task test:platform` run these. */
const TESTED_ELSEWHERE: readonly string[] = [
  "README.md",
  "docs/kubernetes.md",
  "docs/container-logs.md",
];

for (const page of PAGES) if (!TESTED_ELSEWHERE.includes(page)) await testCommands(page);
