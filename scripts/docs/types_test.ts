import assert from "node:assert/strict";
import { fromFileUrl } from "@std/path";
import { TYPES_PAGE, updateTypesPage } from "./types.ts";

Deno.test(`${TYPES_PAGE} has the types that the sinks choose`, () => {
  const path = fromFileUrl(new URL(`../../${TYPES_PAGE}`, import.meta.url));
  const page = Deno.readTextFileSync(path);
  assert.match(page, /<!-- generated: types -->/);
  assert.ok(
    updateTypesPage(page) === page,
    `${TYPES_PAGE} is outdated; run \`deno task fix\``,
  );
});
