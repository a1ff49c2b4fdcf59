/** Tests declare here what they need besides Deno. `deno task test:install` installs it. */
import { type NeedName, NEEDS } from "./table.ts";
import { UnmetNeed } from "./unmet_need.ts";

export { toolPath } from "./tool_path.ts";
export { UnmetNeed };

const checks: Partial<Record<NeedName, Promise<boolean>>> = {};

export function isMet(name: NeedName): Promise<boolean> {
  return checks[name] ??= NEEDS[name].isMet();
}

/** Ends the test or step as skipped unless the machine has all of these. */
export async function needs(...names: readonly NeedName[]): Promise<void> {
  for (const name of names) {
    if (!await isMet(name)) throw new UnmetNeed(name);
  }
}
