/** What is compared of a table and its copy, and the digests by which their rows are equal. */
import type { FieldType } from "../../model/record/mod.ts";
import { inAnyCase } from "../../steps/names.ts";
import { findCommonTexts, type TextPair } from "./common_texts.ts";
import {
  conversionsOf,
  findOneWayKey,
  rereadCommand,
  type SourceOfCopy,
  valuesOf,
} from "./keys.ts";
import type {
  CopiedTable,
  RowReader,
  TargetColumn,
  View,
} from "../../steps/capabilities/mirror_ports.ts";
import { isChangedByParser, ruleFor, SAME_TYPE, type ValueRule } from "./value_forms.ts";

/** `isOfSchema`: the sink may be about to follow a migration. */
export type Obstacle = { readonly problem: string; readonly isOfSchema?: true };

/** `name` and `type`: in the source. */
type Pair = {
  readonly name: string;
  readonly type: FieldType | undefined;
  readonly column: TargetColumn;
  readonly isSameType: boolean;
  readonly rule: ValueRule;
  readonly hasJsonNull?: boolean;
  readonly texts?: TextPair | undefined;
};

export async function pairUp(
  pipelineId: string,
  reader: RowReader,
  table: SourceOfCopy,
  copy: CopiedTable,
): Promise<ComparedTable | Obstacle> {
  const { sqlName, shape } = table;
  if (copy.obstacle !== undefined) return { problem: copy.obstacle };
  if (!shape.key.every((it) => copy.names.has(it))) {
    return { problem: "a transform changes the key" };
  }
  const reread = `run ${rereadCommand(pipelineId, sqlName)}`;
  if (!copy.exists) {
    const remedy = copy.creates ? reread : `create it, then ${reread}`;
    return { problem: `the sink has no table ${copy.table}; ${remedy}`, isOfSchema: true };
  }
  const [, absent] = copy.names.entries().find(([name]) => !copy.columns.has(name)) ?? [];
  if (absent !== undefined) {
    const problem =
      `table ${copy.table} of the sink has no column "${absent}"; add it, then ${reread}`;
    return { problem, isOfSchema: true };
  }
  const refusals = [...copy.columns.values()].flatMap(({ problem }) => problem ?? []);
  if (refusals.length > 0) return { problem: refusals.join("; also ") };
  const oneWay = findOneWayKey(shape.key, copy);
  if (oneWay !== undefined) {
    const remedy = "give it the source's type, or declare json_string or bytes for it in convert";
    return { problem: `the key column "${oneWay.name}" cannot be read back; ${remedy}` };
  }
  const types = await reader.columns(sqlName);
  const { dialect, scans, hashes } = await copy.read((it) =>
    Promise.resolve({
      dialect: it.dialect,
      scans: it.scan !== undefined,
      hashes: it.sumHashes !== undefined,
    })
  );
  const pairs = pairsOf(
    table,
    copy,
    [...types.keys()],
    (name, { typeName }) => dialect === reader.dialect && types.get(name) === typeName,
  ).map((it) => ({ ...it, hasJsonNull: hashes && isJsonInBoth(it) }));
  const needsValues = dialect !== reader.dialect || pairs.some(isConverted);
  if (needsValues && shape.key.length === 0 && !scans) return { problem: "it has no key" };
  const hashed = pairs.map((it) => ({
    ...it,
    texts: findCommonTexts(it.type, types.get(it.name) ?? "", it.column),
  }));
  // Columns without a common text are read in the order of the key.
  const needed = hashed.filter(({ name }) => shape.key.length === 0 || shape.key.includes(name));
  const canHash = needsValues && hashes && reader.sumHashes !== undefined &&
    needed.every(({ texts }) => texts !== undefined);
  return new ComparedTable(table, copy, canHash ? hashed : pairs, needsValues);
}

function pairsOf(
  { shape: { fields } }: SourceOfCopy,
  copy: CopiedTable,
  sourceNames: readonly string[],
  hasSameType: (name: string, column: TargetColumn) => boolean,
): Pair[] {
  // A generated column can use one that a transform changes.
  const computed = fields.every(({ name }) => copy.names.has(name)) ? copy.computed : [];
  const unsent = sourceNames.filter((name) => !fields.some((it) => it.name === name));
  const columns = [
    ...copy.columns,
    ...computed.map((it) => [inAnyCase(unsent, it.name), it] as const)
      .filter(([name]) => unsent.includes(name)),
  ];
  return columns.map(([name, column]) => {
    const isSameType = column.conversion === undefined && hasSameType(name, column);
    const type = copy.sourceTypes.get(name);
    return { name, type, column, isSameType, rule: isSameType ? SAME_TYPE : ruleFor(type, column) };
  });
}

/** A checksum compares texts, which does for an enum as `text`, or a composite value as JSON. A decimal has the digits of its type. */
function isConverted({ column, isSameType, type }: Pair): boolean {
  const isRetyped = type !== undefined && column.type !== undefined &&
    (type.kind !== column.type.kind || type.kind === "decimal") && type.kind !== "object" &&
    type.kind !== "list";
  return column.conversion !== undefined || column.change !== undefined ||
    (!isSameType && (isRetyped || column.hasOtherZone));
}

function isJsonInBoth({ type, column }: Pair): boolean {
  return type?.kind === "json" && column.type?.kind === "json";
}

function holdsAllIntegers({ type: own, column: { type: other, conversion } }: Pair): boolean {
  if (own?.kind !== "integer" || conversion !== undefined) return false;
  if (other?.kind !== "integer") return other?.kind === "decimal";
  return other.isSigned === own.isSigned
    ? other.bits >= own.bits
    : other.isSigned && other.bits > own.bits;
}

export class ComparedTable {
  readonly own: View;
  readonly other: View;
  /** Whether rows with the same JSON are equal. */
  readonly isPlain: boolean;

  /** `givesValues`: otherwise the databases compute the digests. */
  constructor(
    readonly table: SourceOfCopy,
    readonly copy: CopiedTable,
    private readonly pairs: readonly Pair[],
    givesValues: boolean,
  ) {
    const { sqlName, shape: { key } } = table;
    const hashed = pairs.flatMap(({ name, column, texts }) => texts ? { name, column, texts } : []);
    const columnsBy = (nameOf: (pair: Pair) => string): View["columns"] =>
      pairs.map((it) => ({ name: nameOf(it), isConverted: !it.isSameType }));
    const wrapped = pairs.filter((it) => it.hasJsonNull);
    this.own = {
      table: sqlName,
      key,
      columns: columnsBy((it) => it.name),
      givesValues,
      wrapped: new Set(wrapped.map((it) => it.name)),
      texts: new Map(hashed.map(({ name, texts }) => [name, texts.own])),
    };
    this.other = {
      table: copy.table,
      key: key.map((name) => copy.names.get(name) as string),
      columns: columnsBy((it) => it.column.name),
      conversions: conversionsOf(copy),
      givesValues,
      wrapped: new Set(wrapped.map((it) => it.column.name)),
      texts: new Map(hashed.map(({ column, texts }) => [column.name, texts.other])),
    };
    this.isPlain = pairs.every(({ rule, column }) =>
      rule.ofSource === rule.ofCopy && column.change === undefined
    );
  }

  /** Whether both servers can sum hashes of the rows, although their types differ. */
  get hasCommonTexts(): boolean {
    return this.pairs.some(({ texts }) => texts !== undefined);
  }

  /** Whether a range of the source's keys has the same rows in the copy. That is certain only for integers. */
  get hasSameOrder(): boolean {
    return this.pairs.filter(({ name }) => this.own.key.includes(name)).every(holdsAllIntegers);
  }

  /** Whether equal hashes prove rows equal, by common texts or within one dialect. */
  get isHashed(): boolean {
    return this.hasCommonTexts || !this.own.givesValues;
  }

  /** Returns the comparison of the columns that the servers do not hash; undefined if there are none. */
  withoutHashed(): ComparedTable | undefined {
    if (!this.own.givesValues) return undefined;
    const rest = this.pairs.filter(({ texts }) => texts === undefined);
    return rest.length === 0 ? undefined : new ComparedTable(this.table, this.copy, rest, true);
  }

  /** Takes what the source's reader gives for `own`, and returns digests that equal rows share. */
  async digestsOfSource(rows: readonly string[]): Promise<readonly string[]> {
    if (!this.own.givesValues) return rows;
    return (await this.#formsOfSource(rows)).map((it) => JSON.stringify(it));
  }

  /** The counterpart of `digestsOfSource`, for a row of `other`. */
  digestOfCopy(row: string): string {
    return this.own.givesValues ? JSON.stringify(this.#formsOfCopy(row)) : row;
  }

  /** Takes pairs of rows as their values. Returns the source's names of the columns in which one differs. */
  async findDifferingColumns(rows: readonly (readonly [string, string])[]): Promise<string[]> {
    const own = await this.#formsOfSource(rows.map(([it]) => it));
    const others = rows.map(([, it]) => this.#formsOfCopy(it));
    return this.pairs.filter((_, at) => own.some((forms, i) => forms[at] !== others[i]?.[at]))
      .map(({ name }) => name);
  }

  async #formsOfSource(rows: readonly string[]): Promise<(string | null)[][]> {
    const values = rows.map(valuesOf);
    for (const [at, { column, rule }] of this.pairs.entries()) {
      const { change } = column;
      if (change !== undefined) {
        for (const row of values) row[at] = change(row[at]?.trim() ?? "null");
      }
      if (!rule.needsParser || values.length === 0) continue;
      const texts = values.map((it) => it[at] ?? "null");
      const parsed = await this.copy.read(async (it) =>
        await it.parse?.(this.copy.table, column.name, texts)
      );
      for (const [i, json] of parsed?.entries() ?? []) {
        if (isChangedByParser(column, texts[i] as string, json)) continue;
        (values[i] as string[])[at] = json;
      }
    }
    return values.map((it) => this.#formsOf(it, "ofSource"));
  }

  #formsOfCopy(row: string): (string | null)[] {
    return this.#formsOf(valuesOf(row), "ofCopy");
  }

  #formsOf(values: readonly string[], side: "ofSource" | "ofCopy"): (string | null)[] {
    return this.pairs.map(({ rule }, at) => {
      const json = values[at]?.trim() ?? "null";
      const isNull = json === "null" ||
        (rule.hasNullAsText && side === "ofCopy" && json === '"null"');
      return isNull ? null : rule[side](json);
    });
  }
}
