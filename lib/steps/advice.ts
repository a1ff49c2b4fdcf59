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
  /** Makes the source or a step read the text of a field. Undefined if only a query could. */
  readonly readAs: (field: string, notation: "number" | "json" | "base64") => string | undefined;
  /** Declares a conversion of a SQL sink for `TABLE.COLUMN`. */
  readonly declare: (column: string, conversion: string) => string;
  readonly setInSink: (option: string, value: string) => string;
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
  readAs: (field, notation) =>
    notation === "base64"
      ? `add the step \`set: { ${field}: '"\\\\x" + base64.decode(record.json.${field}).hex()' }\``
      : `add the step \`parse: { ${field}: ${notation} }\``,
  declare: (column, conversion) => `give the sink \`convert: { ${column}: ${conversion} }\``,
  setInSink: (option, value) => `give the sink \`${option}: ${value}\``,
};

const JOB_ADVICE: Advice = { ...STEP_ADVICE, startAgain: 'run "once --from-start"' };

/** Takes the `mode` of a step. */
export function adviceOf(
  { job }: { readonly job?: { readonly advice?: Advice | undefined } },
): Advice {
  return job === undefined ? STEP_ADVICE : job.advice ?? JOB_ADVICE;
}
