/** Compares a table without a key as a whole, by a checksum of all rows in any order. */
import { hash } from "node:crypto";
import type { ComparedTable } from "./compared_table.ts";
import type { RowReader, View } from "../../steps/capabilities/mirror_ports.ts";
import { both, SliceSearch } from "./unequal_slices.ts";

export type WholeResult = {
  readonly outcome: "equal" | "different" | "unsettled";
  /** The number of rows in the source. */
  readonly rows: number;
};

type Checksum = { readonly count: number; readonly sum: string };
type ToDigests = (rows: readonly string[]) => Promise<readonly string[]> | readonly string[];

const ROUNDS = 4;

export async function compareWhole(
  reader: RowReader,
  compared: ComparedTable,
  catchUp: () => Promise<void>,
): Promise<WholeResult> {
  const search = compared.hasCommonTexts ? new SliceSearch(reader, compared) : undefined;
  if (await search?.isEqualAsWhole()) return { outcome: "equal", rows: search?.rowCount ?? 0 };
  let rows = 0;
  const ofOwn = async (): Promise<string> => {
    const checksum = await sumOfSource(reader, compared);
    rows = checksum.count;
    return `${checksum.count} ${checksum.sum}`;
  };
  const ofOther = async (): Promise<string> => {
    const { count, sum } = await sumOfCopy(compared);
    return `${count} ${sum}`;
  };
  let before = await ofOwn();
  let last = await ofOther();
  if (before === last) return { outcome: "equal", rows };
  for (let round = 0; round < ROUNDS; round++) {
    await catchUp();
    const other = await ofOther();
    const after = await ofOwn();
    if (other === before || other === after) return { outcome: "equal", rows };
    if (before === after && other === last) return { outcome: "different", rows };
    before = after;
    last = other;
  }
  return { outcome: "unsettled", rows };
}

/** For tables that do not change meanwhile. */
export async function isEqualAsWhole(reader: RowReader, compared: ComparedTable): Promise<boolean> {
  if (compared.isHashed) return await new SliceSearch(reader, compared).isEqualAsWhole();
  const [own, other] = await both(sumOfSource(reader, compared), sumOfCopy(compared));
  return own.count === other.count && own.sum === other.sum;
}

function sumOfSource(reader: RowReader, compared: ComparedTable): Promise<Checksum> {
  return sumOf(reader, compared.own, (it) => compared.digestsOfSource(it));
}

function sumOfCopy(compared: ComparedTable): Promise<Checksum> {
  return compared.copy.read((it) =>
    sumOf(it, compared.other, (some) => some.map((row) => compared.digestOfCopy(row)))
  );
}

async function sumOf(reader: RowReader, view: View, toDigests: ToDigests): Promise<Checksum> {
  const [hashed] = view.givesValues ? [] : await reader.sumHashes?.(view, {}, 1) ?? [];
  if (hashed !== undefined) return hashed;
  let count = 0;
  let sum = 0n;
  await reader.scan?.(view, async (rows) => {
    for (const digest of await toDigests(rows)) {
      sum += hash("sha256", digest, "buffer").readBigUInt64LE();
    }
    count += rows.length;
  });
  return { count, sum: String(sum) };
}
