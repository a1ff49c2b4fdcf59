import assert from "node:assert/strict";
import { PROBLEMS_PAGE, updateProblemsPage } from "./problems.ts";

Deno.test(`${PROBLEMS_PAGE} explains every code`, () => {
  const page = Deno.readTextFileSync(new URL(`../../${PROBLEMS_PAGE}`, import.meta.url));
  assert.match(page, /^## `stage_blocked`$/m);
  assert.ok(
    updateProblemsPage(page) === page,
    `${PROBLEMS_PAGE} is outdated; run \`deno task fix\``,
  );
});
