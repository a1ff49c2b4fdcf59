export type Overloads = Readonly<Record<string, (...args: never[]) => unknown>>;

/** An entry of the function table, from which docs/expressions.md is generated. */
export type CelFunction = {
  /** The first feature version that has the function, if it is above 8. */
  readonly since?: number;
  /** As the page shows it: `s.replace(old, new[, count])`. */
  readonly usage: string;
  readonly description: string;
  /** An expression and its result as JSON. */
  readonly example: readonly [expression: string, result: string];
  /**
   * Implementations by signature; none for a macro. Reading the arguments is charged by the caller; a
   * function charges `METER` for any further work, before doing it.
   */
  readonly overloads?: Overloads;
  /**
   * Throws for arguments that are wrong for every record. Those that are not literals are undefined, and a
   * receiver is left out.
   */
  readonly check?: (...literals: never[]) => unknown;
};

/** By the name in the source, with its namespace: `math.abs`. */
export type FunctionGroup = Readonly<Record<string, CelFunction>>;
