/** The option that runs the SQL of a user as their own client does, and the warning for steps that lack it. */
import * as z from "zod";
import type { StepContext, StepStatus } from "../step.ts";

export type ServerSettings = {
  /** Undefined is as false, with a warning where that matters. */
  readonly serverSettings?: boolean | undefined;
};

export const SERVER_SETTINGS_OPTION: z.ZodOptional<z.ZodBoolean> = z.boolean().optional().meta({
  description:
    "Whether queries, views, defaults and triggers run in the [time zone and mode](../export.md#time-zones) " +
    "of the server, database or role. Otherwise they run in UTC",
});

/** The sink of a job writes as the user's own client does, unless its options say otherwise. */
export function withJobSettings<T extends ServerSettings>(options: T, { mode }: StepContext): T {
  if (mode.job === undefined) return options;
  return { ...options, serverSettings: options.serverSettings ?? true };
}

/** Names of UTC, without regard to letter case. PostgreSQL reads this pattern too. */
export const UTC_NAMES = "^((Etc/)?(UTC|UCT|GMT[+-]?0?|Universal|Zulu|Greenwich)|[+-]00:00)$";

/** `subject`: such as `the query`. */
export function warnOfZone(status: StepStatus, subject: string, zone: string): void {
  warn(status, subject, `runs in UTC, but in ${zone} for other clients`);
}

export function warnOfMode(status: StepStatus, subject: string, mode: string): void {
  warn(status, subject, `runs without the mode ${mode}, which other clients have`);
}

function warn(status: StepStatus, subject: string, difference: string): void {
  status.report({
    kind: "warning",
    code: "database_setup",
    key: `${subject} ${difference}`,
    text:
      `${subject} ${difference}; set serverSettings: true to run it as they do, or false to keep this`,
    options: [["serverSettings", "true"]],
  });
}
