import assert from "node:assert/strict";
import { integerBetween, type Rng, seededRng } from "../../base/mod.ts";
import { CellRows } from "../../model/record/mod.ts";
import { parseType, type ScalarType } from "../../model/values/mod.ts";
import { Columns } from "./columns.ts";
import { converterOf, storedType } from "./scalars.ts";
import { cellReaderOf } from "./usual_cells.ts";

const TYPES: ScalarType[] = [
  ...["int32", "int64", "double", "float", "date", "string"]
    .concat("decimal(5,2)", "decimal(18,0)", "decimal(38,9)", "decimal(38,20)")
    .map((name) => parseType(name) as ScalarType),
  { kind: "decimal" },
  { kind: "integer", bits: 8, isSigned: true },
  { kind: "integer", bits: 32, isSigned: false },
  ...[3, 6, 9].flatMap((precision) =>
    [true, false].map((hasZone) => ({ kind: "timestamp", hasZone, precision } as const))
  ),
];

function pick<T>(rng: Rng, items: readonly T[]): T {
  return items[integerBetween(rng, 0, items.length)]!;
}

function randomJson(rng: Rng, { kind }: ScalarType): string {
  const digits = (max: number) =>
    Array.from({ length: integerBetween(rng, 1, max + 1) }, () => pick(rng, [..."0001599"])).join(
      "",
    );
  if (kind !== "date" && kind !== "timestamp") {
    const whole = digits(pick(rng, [2, 5, 11, 19])).replace(/^0+(?=.)/, "");
    return pick(rng, ["", "", "-"]) + whole +
      pick(rng, ["", "", `.${digits(3)}`, `.${digits(12)}`]) +
      (rng.next() < 0.03 ? "e2" : "");
  }
  const year = pick(rng, ["2024", "2026", "1969", "1900", "1700", "2250", "1677", "2262", "0001"]);
  const date = `${year}-${pick(rng, ["01", "02", "02", "12", "13", "00"])}-${
    pick(rng, ["01", "28", "29", "31", "00"])
  }`;
  if (rng.next() < (kind === "date" ? 0.9 : 0.05)) return `"${date}"`;
  const clock = pick(rng, ["00:00:00", "23:59:59", "12:34:56", "24:00:00", "23:59:60"]);
  const zone = pick(rng, ["", "", "Z", "+00:00", "-03:30", "+15:59", "+02", " BC"]);
  return `"${date}T${clock}${pick(rng, ["", `.${digits(3)}`, `.${digits(9)}`])}${zone}"`;
}

function rowsOf(type: ScalarType, values: readonly string[]): CellRows {
  const rows = new CellRows();
  const shape = { fields: [{ name: "v", type, isNullable: true }], key: [] };
  rows.admit({ names: ["v"], shape });
  for (const json of values) {
    rows.startRow();
    rows.addJson(json);
  }
  return rows;
}

Deno.test("a usual cell has the value of its JSON", () => {
  const rng = seededRng(1);
  let usualCount = 0;
  for (const type of TYPES.map((it) => storedType(it, false))) {
    const values = Array.from({ length: 2_000 }, () => randomJson(rng, type));
    const rows = rowsOf(type, values);
    const read = cellReaderOf(type);
    values.forEach((json, cell) => {
      const value = read(rows, cell);
      if (Number.isNaN(value)) return;
      usualCount++;
      assert.equal(value, Number(converterOf(type)(json)), `${json} as ${JSON.stringify(type)}`);
    });
  }
  assert.ok(usualCount > 4_000, `${usualCount}`);
});

Deno.test("cells leave a column as their records do, or are refused with them", () => {
  const rng = seededRng(2);
  const describe = ({ root }: Columns) => JSON.stringify([...root.fields]);
  for (let round = 0; round < 6_000; round++) {
    const type = pick(rng, TYPES);
    const values = Array.from({ length: 4 }, () => randomJson(rng, type));
    const rows = rowsOf(type, values);
    const create = () =>
      new Columns({
        declared: new Map(),
        isForSpark: false,
        hasFixedTypes: false,
      }, rows.form.shape);
    const ofCells = create();
    const isTaken = ofCells.addCells(rows);
    const ofRecords = create();
    const addAll = () => values.forEach((json) => ofRecords.add(["v"], [json], rows.form.shape));
    if (isTaken) addAll();
    else assert.throws(addAll, `${values}`);
    assert.equal(describe(ofCells), describe(isTaken ? ofRecords : create()), `${values}`);
  }
});
