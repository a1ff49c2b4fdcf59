import { STEP_LIMITS } from "../../base/mod.ts";
import { type CellNotation, type Field, quoteString, type Shape } from "../../model/record/mod.ts";
import { LineCells } from "./line_cells.ts";
import type { Tuple } from "./ports.ts";

export type ToJson = ((text: string) => string) & { readonly notation?: CellNotation };
type IsInexact = (text: string) => boolean;

export type DatabaseTraits = {
  /** Its type `json` holds a value, not the text that was written. */
  readonly normalizesJson?: boolean;
  /** Finds the values of a column that need a literal, in place of the common rules. */
  readonly inexactOf?: (field: Field, position: number) => IsInexact | undefined;
};

/** Declares what `convert` does with usual texts, which then become cells without it. */
export function inNotation(notation: CellNotation, convert: (text: string) => string): ToJson {
  return Object.assign((text: string) => convert(text), { notation });
}

/** Makes the payload, the key and the shape of the rows of one table. */
export class RowFormat {
  readonly #prefixes: readonly string[];
  readonly #all: readonly number[];
  /** The columns whose JSON can stand for several values. */
  readonly #inexact: readonly (readonly [position: number, isInexact: IsInexact])[];
  readonly #partial: Shape;
  #cells: LineCells | undefined;

  /** `key`: positions in `columns`, which are fields of `shape`. */
  constructor(
    readonly columns: readonly { readonly name: string }[],
    readonly key: readonly number[],
    readonly shape: Shape,
    private readonly converters: readonly ToJson[],
    private readonly traits: DatabaseTraits = {},
  ) {
    this.#prefixes = columns.map(({ name }) => `${quoteString(name)}:`);
    this.#all = columns.map((_, i) => i);
    this.#inexact = shape.fields.flatMap((field, i) => {
      const isInexact = traits.inexactOf ? traits.inexactOf(field, i) : inexactOf(field, traits);
      return isInexact ? [[i, isInexact] as const] : [];
    });
    this.#partial = { ...shape, isPartial: shape.table?.isComplete };
  }

  /** Of a payload without its values. */
  get punctuationChars(): number {
    return this.#prefixes.reduce((sum, { length }) => sum + length + 1, 1);
  }

  /** Whether a row can have another shape than `shape`. */
  get hasLiterals(): boolean {
    return this.#inexact.length > 0;
  }

  /** Reads whole rows. */
  get cells(): LineCells {
    return this.#cells ??= new LineCells(
      { names: this.columns.map(({ name }) => name), shape: this.shape },
      this.columns.map((_, i) => {
        const toJson = this.converters[i] as ToJson;
        const notation = toJson === quoteString ? "string" : toJson.notation ?? "other";
        return { notation, toJson, isInexact: this.#inexact.find(([at]) => at === i)?.[1] };
      }),
    );
  }

  /** For changes from before the other columns were added. */
  first(count: number): RowFormat {
    return new RowFormat(
      this.columns.slice(0, count),
      this.key,
      this.shape,
      this.converters,
      this.traits,
    );
  }

  /** A JSON object with the columns at `positions`, without those that the tuple leaves out. */
  payloadOf(tuple: Tuple, positions: readonly number[] = this.#all): string {
    let json = "";
    for (const i of positions) {
      const text = tuple[i];
      if (text === undefined) continue;
      // A longer value makes a dead letter anyway.
      const isShort = (text?.length ?? 0) < 2 * STEP_LIMITS.sourceRecordBytes;
      const convert = isShort ? this.converters[i] as ToJson : quoteString;
      json += `${json === "" ? "" : ","}${this.#prefixes[i]}${
        text === null ? text : convert(text)
      }`;
    }
    return `{${json}}`;
  }

  /** Empty for a table without a key. */
  keyOf(tuple: Tuple): string {
    return this.key.length === 0 ? "" : this.payloadOf(tuple, this.key);
  }

  /** The names of the columns that the tuple leaves out, as a JSON list. */
  absentIn(tuple: Tuple): string {
    return JSON.stringify(
      this.columns.flatMap(({ name }, i) => tuple[i] === undefined ? name : []),
    );
  }

  /** `positions`: as for `payloadOf`. */
  shapeOf(tuple: Tuple, positions?: readonly number[]): Shape {
    const shape = tuple.includes(undefined) ? this.#partial : this.shape;
    let { fields } = shape;
    for (const [i, isInexact] of this.#inexact) {
      const [literal, field] = [tuple[i], fields[i]];
      if (!field || !literal || positions?.includes(i) === false) continue;
      if (isInexact(literal)) fields = fields.with(i, { ...field, literal });
    }
    return fields === shape.fields ? shape : { ...shape, fields };
  }
}

function inexactOf(
  { type, native }: Field,
  { normalizesJson }: DatabaseTraits,
): IsInexact | undefined {
  if (type.kind === "object") return () => true;
  if (type.kind === "list") {
    const isNested = ["json", "list", "object"].includes(type.items.kind);
    // Bounds, such as `[0:1]=`.
    return (text) => isNested || text[0] === "[";
  }
  if (native?.name === "jsonb" || normalizesJson) {
    return type.kind === "json" ? (text) => text === "null" : undefined;
  }
  // `json` keeps its text: space, and escapes that are no valid characters.
  return native?.name === "json" ? (text) => /^[\sn"]|\s$|\\u/.test(text) : undefined;
}
