/** Where the nodes of a user leave their secrets, and where that user's commands look. */
import { join } from "../paths/mod.ts";

export type Environment = Readonly<Record<string, string>>;

const PROGRAM = "conveyor-etl-router";

/** Returns undefined for a user without a home folder. */
export function findOwnerFolder(
  { LOCALAPPDATA, XDG_STATE_HOME, HOME }: Environment,
): string | undefined {
  const state = LOCALAPPDATA || XDG_STATE_HOME || (HOME && join(HOME, ".local", "state"));
  return state ? join(state, PROGRAM) : undefined;
}

/** The file of the node that serves gRPC at this IP address and port. Windows allows no colon in a name. */
export function tokenPathOf(folder: string, ip: string, port: number): string {
  return join(folder, `${ip.replaceAll(":", "_")}-${port}.token`);
}
