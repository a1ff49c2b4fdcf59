/** The remedies that depend on the command: `copy` has flags, but no further steps or expressions. */
export type Advice = {
  readonly readDates: string;
  readonly dropFields: string;
  readonly renameField: string;
  readonly changeField: string;
  readonly changeTable: string;
  /** How the user writes these options of a load. */
  readonly options: Readonly<
    Record<
      | "append"
      | "key"
      | "cursor"
      | "exclude"
      | "excludeColumns"
      | "maskColumns"
      | "overlap"
      | "into"
      | "query"
      | "sync",
      string
    >
  >;
  /** For a field with a name like that of a hidden one. */
  readonly hideOrIgnore: (field: string) => string;
  /** For a new column, as `TABLE.COLUMN`. */
  readonly maskOrClear: (column: string) => string;
  /** Makes a source read all its input again. */
  readonly startAgain: string;
  /** Replaces a remedy that names a step which converts values. */
  readonly convertValues?: string;
  /** For a target that has data, although it must be empty. */
  readonly useFilledTarget?: string;
};

export const STEP_ADVICE: Advice = {
  readDates: "a `parse` step reads other formats",
  dropFields: "nest fields in an object, or drop them with `remove`",
  renameField: "rename the field",
  changeField: "change the field with `rename` or `remove`",
  changeTable: "change the expression",
  options: {
    append: "`loadChecks: none`",
    key: "`key`",
    cursor: "`cursor`",
    exclude: "`exclude`",
    excludeColumns: "`excludeColumns`",
    maskColumns: "`columns`",
    overlap: "`overlap`",
    query: "`query`",
    into: "the target",
    sync: "`sync`",
  },
  hideOrIgnore: (field) => `correct the name, or add ${field} to the step or to its \`ignore\``,
  maskOrClear: (column) => `add ${column} to \`columns\` or to \`clearColumns\``,
  startAgain: "delete the source's offsets",
};

const JOB_ADVICE: Advice = { ...STEP_ADVICE, startAgain: 'run "once --from-start"' };

/** Takes the `mode` of a step. */
export function adviceOf(
  { job }: { readonly job?: { readonly advice?: Advice | undefined } },
): Advice {
  return job === undefined ? STEP_ADVICE : job.advice ?? JOB_ADVICE;
}
