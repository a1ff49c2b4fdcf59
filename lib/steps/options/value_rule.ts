export type ValueRule = {
  /** Why `value` is refused, to follow "which": `contains a slash`. It is never empty. `literals`: the strings in its expression. */
  readonly refuse: (value: string, literals: string) => string | undefined;
  /** The value as it is written into the target; unchanged by default. */
  readonly encode?: (value: string) => string;
};

/** What a sink accepts as the target of a record. */
export type TargetRules = {
  readonly value: ValueRule;
  /** Why the whole name is refused. */
  readonly checkTable?: (name: string) => string | undefined;
};
