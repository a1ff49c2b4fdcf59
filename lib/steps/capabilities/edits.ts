import type { Config } from "../options/written.ts";

/** The source treats a user's edit of its stage, or of one of its dead letters, in its own way. */
export type Edits = {
  traits: {
    /** Returns what the source reads again after an edit, as a text that follows "source ID". */
    readonly describe?: (edit: SourceEdit) => string | undefined;
    /** Whether the source starts from the beginning if its offset is from another source. By default it blocks. */
    readonly ignoresOtherPositions?: boolean;
    /** Whether a record that the source could not read counts as corrected only once its payload is JSON. */
    readonly needsJsonCorrection?: boolean;
  };
};

export type SourceEdit = {
  /** The names of the options that differ. */
  readonly changed: readonly string[];
  /** The options before the edit. */
  readonly previous: Config;
  /** The options after the edit. */
  readonly config: Config;
  readonly hasDeadLetters: boolean;
  readonly hasExactlyOnce: boolean;
};
