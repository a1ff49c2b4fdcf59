import assert from "node:assert/strict";
import { COMMAND_FLAGS } from "../../lib/app/cli/flags.ts";
import { COMMANDS_PAGE, updateCommandsPage } from "./commands.ts";

Deno.test(`${COMMANDS_PAGE} has every command and flag`, () => {
  const page = Deno.readTextFileSync(new URL(`../../${COMMANDS_PAGE}`, import.meta.url));
  for (const { name } of Object.values(COMMAND_FLAGS)) assert.ok(page.includes(`--${name}`), name);
  assert.ok(
    updateCommandsPage(page) === page,
    `${COMMANDS_PAGE} is outdated; run \`deno task fix\``,
  );
});
