/** The value that a row has for each column. No database changes one without a warning. */
import { type Field, isJson, type JsonObject } from "../../../model/record/mod.ts";
import { type Fit, fitOf, isBareCount, isCode, textOf, widen } from "../../../model/values/mod.ts";
import type { Advice } from "../../../steps/advice.ts";
import {
  type ChangeCode,
  ChangedValues,
  lossOf,
  shortValue,
} from "../../../steps/changed_values.ts";
import { routeOf, sourceColumnOf, type Treatment } from "../conversions.ts";
import type { Cell, Cells, ColumnValues, Dialect, RowCells } from "../dialect.ts";
import { invalidValue, isSame, type Row } from "../rows.ts";
import type { Column, TableShape } from "../table_shape.ts";
import type { Widening } from "../widening.ts";

type Place<C extends Column> = {
  readonly row: Row;
  readonly table: TableShape<C>;
  readonly column: C;
  readonly name: string;
  readonly field: Field | undefined;
};

type Check = (json: string) => void;

const NO_CHECK = { check: undefined, isForOddStrings: false } as const;
/** A date whose year comes last, also as the first date of a range or an array. */
const YEAR_LAST = /^(?:"[\s{[(\\",]*|\[")(\d\d?)([./-])\s?(\d\d?)\2\s?\d{2,4}\b/;

/** For one attempt to write rows. */
export class CheckedCells<C extends Column> implements Cells<C> {
  /** They count if the attempt is committed. */
  readonly changed: ChangedValues = new ChangedValues();
  /** By table. */
  readonly skipped: Map<string, number> = new Map();
  readonly #last = new Map<TableShape<C>, { readonly row: Row; readonly cells: RowCells<C> }>();

  constructor(
    private readonly dialect: Dialect<C>,
    private readonly creates: boolean,
    private readonly widening: Widening<C>,
    private readonly advice: Advice,
  ) {}

  of(row: Row, table: TableShape<C>): RowCells<C> {
    const last = this.#last.get(table);
    const isLike = last !== undefined && last.row.shape === row.shape && last.row.op === row.op &&
      isSame(last.row.names, row.names);
    if (isLike) return last.cells;
    const fields = new Map(row.shape?.fields.map((it) => [it.name, it]));
    const cells = new Map<C, Cell>();
    const { conversions } = this.dialect;
    const route = routeOf(row.record.metadata, row.table);
    for (const [column, name] of table.fieldsOf(row)) {
      const field = fields.get(name);
      const place = { row, table, column, name, field };
      const treatment = conversions
        ?.treat(sourceColumnOf(route, row.shape, name, field), column, table.isCreated(column));
      cells.set(
        column,
        treatment?.kind === "converted"
          ? this.#convertedCell(place, treatment)
          : { name, field, ...this.#checkOf(place) },
      );
    }
    this.#last.set(table, { row, cells });
    return cells;
  }

  noteSkipped(table: string, count: number): void {
    if (count > 0) this.skipped.set(table, (this.skipped.get(table) ?? 0) + count);
  }

  #convertedCell(
    place: Place<C>,
    { convert, givesJsonText }: Extract<Treatment, { kind: "converted" }>,
  ): Cell {
    const { name, field } = place;
    const check = (json: string): string => {
      if (json === "null") return json;
      const result = convert(json, name);
      if (givesJsonText && result !== json && !isJson(textOf(json) ?? "")) {
        this.#note(
          "values_adapted",
          place,
          json,
          "kept as JSON strings",
          "they are not valid JSON",
        );
      }
      return result;
    };
    return { name, field, check, isForOddStrings: false, isJsonText: givesJsonText };
  }

  #checkOf(place: Place<C>): Pick<Cell, "check" | "isForOddStrings"> {
    const { row, table, column, name, field } = place;
    if (column.isGenerated) return NO_CHECK;
    const values = this.dialect.valuesOf(column);
    const checkCode = this.#checkCode(place, values);
    const checks = row.op !== "upsert" ? [] : [
      checkCode,
      this.#checkDate(place, values),
      this.#checkJson(place, values),
      this.#checkBytes(place, values),
      this.#checkUnit(place, values),
      this.#checkZero(place, values),
      this.#checkDigits(place, values),
      this.#checkFit(place, values),
    ].filter((it) => it !== undefined);
    const checkLoss = row.op === "upsert" ? this.#checkLoss(place, values) : undefined;
    const isKey = table.key.includes(column.name);
    // A source with types has its own null.
    const mayBeEmpty = field === undefined && (isKey || !values.hasEmptyString);
    if (checks.length === 0 && !mayBeEmpty && !checkLoss) return NO_CHECK;
    const check = (json: string): string => {
      checkLoss?.(json);
      if (json === "null") return json;
      if (mayBeEmpty && json === '""') {
        if (values.hasEmptyString) {
          this.#note(
            "values_changed",
            place,
            json,
            "empty",
            "it is in the key, so their records replace each other",
          );
          return json;
        }
        if (isKey) throw invalidValue(name, json, "is empty, but its column is in the key");
        return "null";
      }
      for (const check of checks) check(json);
      return json;
    };
    return { check, isForOddStrings: !checkLoss && checks.every((it) => it === checkCode) };
  }

  #checkCode(place: Place<C>, { type }: ColumnValues): Check | undefined {
    const { table, column, name, field } = place;
    const isNumeric = type?.kind === "integer" || type?.kind === "decimal" ||
      type?.kind === "float";
    if (!isNumeric || (field?.type.kind ?? "string") !== "string") return undefined;
    const isGuessed = this.creates && (type.kind === "decimal" || table.isCreated(column));
    return (json) => {
      if (!isCode(json)) return;
      const remedy = "make the column `text`";
      if (isGuessed) {
        throw invalidValue(name, json, `would lose its first character as a number; ${remedy}`);
      }
      this.#note(
        "values_changed",
        place,
        json,
        "stored without a leading 0 or +",
        `if they are codes, ${remedy}`,
      );
    };
  }

  #checkDate(place: Place<C>, { dateOrder }: ColumnValues): Check | undefined {
    if (dateOrder === undefined || (place.field?.type.kind ?? "string") !== "string") {
      return undefined;
    }
    return (json) => {
      const match = json[5] === "-" && json[8] === "-" && json[3] !== "-"
        ? null
        : YEAR_LAST.exec(json);
      if (match === null) return;
      const [, first, mark, second] = match;
      const remedy = (day: string) => {
        const format = json.includes(":") ? `timestamp: "${day} %H:%M"` : `date: "${day}"`;
        return `name the format, as in \`parse: { ${place.name}: { ${format} } }\``;
      };
      if (mark === "." && dateOrder === "month first") {
        throw invalidValue(place.name, json, `would be read month first; ${this.advice.readDates}`);
      }
      const isAmbiguous = Number(first) <= 12 && Number(second) <= 12 &&
        Number(first) !== Number(second);
      if (mark === "." || !isAmbiguous) return;
      this.#note(
        "values_adapted",
        place,
        json,
        `read ${dateOrder}`,
        this.advice.convertValues ?? remedy(`%d${mark}%m${mark}%Y`),
      );
    };
  }

  #checkJson(place: Place<C>, { type }: ColumnValues): Check | undefined {
    if (type?.kind !== "json" || (place.field?.type.kind ?? "string") !== "string") {
      return undefined;
    }
    const remedy = `to store their content, add \`parse: { ${place.name}: json }\``;
    return (json) => {
      if (!/^"\s*[[{]/.test(json)) return;
      if (isJson(textOf(json) ?? "")) {
        this.#note(
          "values_adapted",
          place,
          json,
          "stored as JSON strings",
          this.advice.convertValues ?? remedy,
        );
      } else if (/^"\s*\[?\{\s*\\"/.test(json)) {
        this.#note(
          "values_adapted",
          place,
          json,
          "kept as JSON strings",
          "they start as JSON does, but are not valid",
        );
      }
    };
  }

  #checkLoss(place: Place<C>, { type, hasBounds }: ColumnValues): Check | undefined {
    const loss = place.field && lossOf(place.field);
    if (loss === undefined || (loss.kind === "null" ? type?.kind === "json" : hasBounds)) {
      return undefined;
    }
    return (json) => this.#note("values_changed", place, json, loss.change, loss.remedy);
  }

  #checkBytes(place: Place<C>, { type }: ColumnValues): Check | undefined {
    if (type?.kind !== "bytes" || (place.field?.type.kind ?? "string") !== "string") {
      return undefined;
    }
    const expression = `"\\\\x" + base64.decode(record.json.${place.name}).hex()`;
    const remedy = `if they are base64, add \`set: { ${place.name}: '${expression}' }\``;
    return (json) => {
      if (!isLikeBase64(json)) return;
      this.#note(
        "values_adapted",
        place,
        json,
        "stored as the bytes of their text",
        this.advice.convertValues ?? remedy,
      );
    };
  }

  #checkUnit(place: Place<C>, { readsSeconds }: ColumnValues): Check | undefined {
    if (!readsSeconds || place.field?.type.kind !== "string" || !place.field.native) {
      return undefined;
    }
    return (json) => {
      if (!isBareCount(json)) return;
      throw invalidValue(place.name, json, "has no unit; name the unit in the sink's convert");
    };
  }

  #checkZero(place: Place<C>, { lacksNegativeZero }: ColumnValues): Check | undefined {
    if (!lacksNegativeZero) return undefined;
    return (json) => {
      if (json[0] !== "-" || json[1] !== "0" || Number(json) !== 0) return;
      this.#note(
        "values_adapted",
        place,
        json,
        "stored without the sign of zero",
        "to keep it, make the column `text`",
      );
    };
  }

  #checkDigits(place: Place<C>, { storesAsText }: ColumnValues): Check | undefined {
    const kind = place.field?.type.kind ?? "decimal";
    if (storesAsText === undefined || (kind !== "decimal" && kind !== "integer")) return undefined;
    const remedy =
      "they keep their digits, but compare and sort after all numbers; to round them, " +
      "make the column `real`";
    return (json) => {
      if (storesAsText(json)) this.#note("values_adapted", place, json, "stored as text", remedy);
    };
  }

  #checkFit(place: Place<C>, values: ColumnValues): Check | undefined {
    const { row, table, column, field } = place;
    const fit = fitOfColumn(values);
    if (fit === undefined || isKnownToFit(field, values)) return undefined;
    // A mirror follows the definition of its source.
    const isMirrored = row.shape?.table !== undefined && field !== undefined && !field.isDerived;
    const mayWiden = this.creates && !isMirrored && !values.isSpecial && table.isCreated(column);
    if (!mayWiden && !values.rounds) return undefined;
    const change = `${values.maxChars === undefined ? "rounded" : "cut"} to ${column.type}`;
    return (json) => {
      const found = fit(json);
      if (found === "exact") return;
      if (mayWiden) this.widening.demand(row.table, column, field, json);
      if (found === "tooLarge" || !values.rounds) return;
      this.#note(
        "values_changed",
        place,
        json,
        change,
        "to keep them, widen the column, and read the source from its start",
      );
    };
  }

  #note(
    code: ChangeCode,
    { row, column }: Place<C>,
    json: string,
    change: string,
    remedy: string,
  ): void {
    const place = `${change} in column "${column.name}" of table ${row.table}`;
    this.changed.note(code, place, () => `${place}, such as ${shortValue(json)}; ${remedy}`);
  }
}

/** A short word has only such characters too. */
function isLikeBase64(json: string): boolean {
  return json.length % 4 === 2 && (json.endsWith('="') || json.length > 16) &&
    /^"[A-Za-z\d+/]+={0,2}"$/.test(json);
}

/** False if no string in the JSON is empty or a code. */
export function hasOddString(json: string): boolean {
  return /"(?:"|\s*(?:\+|0\d))/.test(json);
}

/** The JSON to write for a column. */
export function valueIn(object: JsonObject, cell: Cell | undefined): string {
  if (cell === undefined) return "null";
  const json = object.get(cell.name) ?? "null";
  return cell.check === undefined ? json : cell.check(json);
}

export function fitOfColumn(values: ColumnValues): ((json: string) => Fit) | undefined {
  const { type, maxChars, isSpecial } = values;
  if (maxChars === undefined) return type && fitOf(type);
  return (json) => {
    if (json.length <= maxChars) return "exact";
    const excess = Array.from(textOf(json) ?? "").slice(maxChars);
    return excess.length === 0
      ? "exact"
      : isSpecial || excess.every((it) => it === " ")
      ? "rounded"
      : "tooLarge";
  };
}

/** A time can have more digits than its type says, unless it comes from a database. */
function isKnownToFit(field: Field | undefined, { type, maxChars }: ColumnValues): boolean {
  if (field === undefined || type === undefined || maxChars !== undefined) return false;
  const isCertain = field.native !== undefined || !field.type.kind.startsWith("time");
  return isCertain && widen(type, field.type) === type;
}
