// Makes the rows of a source from a seed.

import { integerBetween, type Rng } from "../../../lib/base/rng.ts";
import { pick } from "./pick.ts";
import { type Kind, VALUES } from "./values.ts";

/** `plain` has no unusual value, `awkward` those that a new target accepts, and `extreme` also others. */
export type Level = "plain" | "awkward" | "extreme";
export type Column = { readonly name: string; readonly kind: Kind };
export type Row = (string | null)[];

export type Table = {
  readonly level: Level;
  /** The first one is `id`, unless it is the only one. */
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
  /** Whether `id` is unique and never null. */
  readonly hasUniqueIds: boolean;
  /** Whether every tenth row is awkward. Otherwise each awkward value is there once or twice. */
  readonly isDense: boolean;
};

/** What a source can hold. */
export type Repertoire = {
  readonly kinds: readonly Kind[];
  /** Values that some targets refuse, or that only this source has. */
  readonly extremes: Partial<Record<Kind, readonly string[]>>;
};

const PLAIN_KINDS: readonly Kind[] = ["text", "amount", "double", "boolean", "date", "instant"];
const ARRAY_KINDS: readonly Kind[] = ["integers", "texts"];
const ROW_COUNT = 5_000;
/** A SQL sink writes its first batch from records. */
export const FIRST_BATCH_ROWS = 1_000;
const MAX_REPEATED_LENGTH = 1_000;

export function levelOf(seed: number): Level {
  if (seed === 0) return "plain";
  return seed % 2 === 1 ? "awkward" : "extreme";
}

export function chance(rng: Rng, probability: number): boolean {
  return rng.next() < probability;
}

export function makeTable(rng: Rng, level: Level, repertoire: Repertoire): Table {
  const columns = chooseColumns(rng, level, repertoire);
  const hasId = columns.length > 1;
  const rows = Array.from(
    { length: ROW_COUNT },
    (_, row): Row =>
      columns.map(({ name, kind }) => name === "id" ? `${row + 1}` : VALUES[kind].plain(row)),
  );
  if (level === "plain") return { level, columns, rows, hasUniqueIds: true, isDense: false };
  const isDense = chance(rng, 0.3);
  const start = pick(rng, [0, FIRST_BATCH_ROWS]);
  // Extreme values stay close together, so that other batches are accepted whole.
  const extremeStart = integerBetween(rng, FIRST_BATCH_ROWS, ROW_COUNT - 500);
  for (const [i, { name, kind }] of columns.entries()) {
    if (name === "id") continue;
    const put = (value: string | null, from: number, to: number): void => {
      (rows[integerBetween(rng, from, to)] as Row)[i] = value;
    };
    const awkward = [null, ...VALUES[kind].awkward];
    const short = awkward.filter((it) => (it?.length ?? 0) <= MAX_REPEATED_LENGTH);
    const repeats = isDense ? ROW_COUNT / 10 / columns.length : 0;
    for (let n = 0; n < repeats; n++) put(pick(rng, short), start, ROW_COUNT);
    for (const value of awkward) {
      if (chance(rng, 0.2)) put(value, start, ROW_COUNT);
      put(value, FIRST_BATCH_ROWS, ROW_COUNT);
    }
    const extremes = level === "extreme" ? repertoire.extremes[kind] ?? [] : [];
    for (const value of extremes) {
      if (chance(rng, 0.7)) put(value, extremeStart, extremeStart + 500);
    }
  }
  const hasUniqueIds = hasId && chance(rng, 0.5);
  if (hasId && !hasUniqueIds) spoilIds(rng, rows, level);
  return { level, columns, rows, hasUniqueIds, isDense };
}

function chooseColumns(rng: Rng, level: Level, { kinds }: Repertoire): Column[] {
  const columnOf = (kind: Kind): Column => ({ name: `c_${kind}`, kind });
  const id: Column = { name: "id", kind: "int64" };
  if (level === "plain") return [id, ...PLAIN_KINDS.map(columnOf)];
  if (chance(rng, 0.1)) return [columnOf(pick(rng, ["text", pick(rng, kinds)]))];
  // A single column, such as an array, can make a sink refuse cells. So most tables get few kinds of columns.
  const share = pick(rng, [0.2, 0.3, 0.6]);
  const shareOf = (kind: Kind): number => ARRAY_KINDS.includes(kind) ? share / 3 : share;
  const chosen = kinds.filter((kind) => kind === "text" || chance(rng, shareOf(kind)));
  const turn = integerBetween(rng, 0, chosen.length);
  return [id, ...[...chosen.slice(turn), ...chosen.slice(0, turn)].map(columnOf)];
}

/** Repeats ids of the same batch and of earlier ones. */
function spoilIds(rng: Rng, rows: readonly Row[], level: Level): void {
  const put = (idOf: (row: number) => string | null): void => {
    const row = integerBetween(rng, FIRST_BATCH_ROWS, rows.length);
    (rows[row] as Row)[0] = idOf(row);
  };
  for (let n = integerBetween(rng, 1, 4); n > 0; n--) {
    put((row) => `${row}`);
    put((row) => `${row + 1 - FIRST_BATCH_ROWS}`);
  }
  if (level === "extreme") put(() => null);
}
