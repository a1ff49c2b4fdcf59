import { STAGE_OPTIONS } from "./stage_options.ts";

type Step = { readonly name: string; readonly isBulk?: boolean };

/** The description of the option `batch`, with the sinks that have a larger default. */
export function describeBatch(steps: readonly Step[]): string {
  const { description } = STAGE_OPTIONS.batch;
  const names = steps.filter(({ isBulk }) => isBulk).map(({ name }) => `\`${name}\``);
  if (names.length === 0) return description;
  return `${description}, for ${new Intl.ListFormat("en-GB").format(names)} 2,000`;
}
