import type { ConfigError, Source } from "./config_error.ts";

/** A value before validation. */
export type RawValue = { readonly value: unknown; readonly source: Source };

/** Settings from one source: flags, environment or file. */
export type RawSettings = {
  /** By `section.key`. */
  readonly values: ReadonlyMap<string, RawValue>;
  readonly errors: readonly ConfigError[];
};
