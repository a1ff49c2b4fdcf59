import assert from "node:assert/strict";
import { fromFileUrl } from "@std/path";
import { PERMISSIONS_PAGE, updatePermissionsPage } from "./permissions.ts";

Deno.test(`${PERMISSIONS_PAGE} has the permission of every call`, () => {
  const path = fromFileUrl(new URL(`../../${PERMISSIONS_PAGE}`, import.meta.url));
  const page = Deno.readTextFileSync(path);
  assert.match(page, /^## operator\n[^#]*^- `RouterAdmin\.CreatePipeline`$/m);
  assert.ok(
    updatePermissionsPage(page) === page,
    `${PERMISSIONS_PAGE} is outdated; run \`deno task fix\``,
  );
});
