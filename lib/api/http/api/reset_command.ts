import { COMMANDS } from "./commands.ts";

type Reset = Parameters<typeof COMMANDS.resetOffset>[0] & {
  readonly group_id?: string | undefined;
  readonly from?: string | undefined;
};

/** The command line that resets an offset of a source or a group, if it is still `from`. */
export function resetCommand({ group_id: group, from, ...reset }: Reset): string {
  const quoted = /^[\w./:@=+,-]*$/.test(group ?? "")
    ? group
    : `'${group?.replaceAll("'", `'\\''`)}'`;
  return [
    COMMANDS.resetOffset(reset),
    ...(group === undefined ? [] : ["--group", quoted]),
    ...(from === undefined ? [] : ["--if-offset", from]),
  ].join(" ");
}
