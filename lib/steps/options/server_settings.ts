/** The option that runs the SQL of a user as their own client does. */
import * as z from "zod";
import { DecisionError, type StepContext } from "../step.ts";

export type ServerSettings = {
  /** The default is true. A step that may have run in UTC before blocks instead, where that matters. */
  readonly serverSettings?: boolean | undefined;
};

export const SERVER_SETTINGS_OPTION: z.ZodOptional<z.ZodBoolean> = z.boolean().optional().meta({
  description:
    "Whether queries, views, defaults and triggers run in the [time zone and mode](../export.md#time-zones) " +
    "of the server, database or role, as by default. Otherwise they run in UTC",
});

/** Sets the default in a job. On a node, a sink or lookup has no position that shows whether it has run in UTC before. */
export function withJobSettings<T extends ServerSettings>(options: T, { mode }: StepContext): T {
  if (mode.job === undefined) return options;
  return { ...options, serverSettings: options.serverSettings ?? true };
}

/** Names of UTC, without regard to letter case. PostgreSQL reads this pattern too. */
export const UTC_NAMES = "^((Etc/)?(UTC|UCT|GMT[+-]?0?|Universal|Zulu|Greenwich)|[+-]00:00)$";

/** `subject`: such as `the query`. `setting`: such as `the time zone Europe/Berlin`. */
export function unstatedSettings(subject: string, setting: string): DecisionError {
  return new DecisionError({
    text: `other clients have ${setting}, which can change the values of ${subject}; set ` +
      "serverSettings: true to run it as they do, or false for UTC and the default mode",
    options: [["serverSettings", "true"], ["serverSettings", "false"]],
  });
}
