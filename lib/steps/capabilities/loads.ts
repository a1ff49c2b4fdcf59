import type { Written } from "../options/written.ts";

/** In a job with a data directory, the source continues by a list of loads, and not by positions. */
export type Loads = {
  /** Returns what the list has; undefined if these options need positions, as a log does. */
  traits: (written: Written) => "files" | "table" | "tables" | undefined;
};
