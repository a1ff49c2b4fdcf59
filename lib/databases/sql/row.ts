/** A record that is to be a row, or to remove rows. It keeps no payload while it waits for the database. */
import {
  cachedByShape,
  type Field,
  type JsonObject,
  type RecordList,
  type Shape,
  type StepRecord,
} from "../../model/record/mod.ts";

/** What most rows of a table share. */
export type RowKind = {
  readonly payloads: Payloads;
  readonly table: string;
  readonly op: "upsert" | "delete" | "truncate";
  /** Of its fields. Consecutive rows share the list if it is the same. */
  readonly names: readonly string[];
  readonly shape: Shape | undefined;
  /** It comes from the log of another database, and the sink has `deletes`. */
  readonly isChange: boolean;
};

export class Row {
  /**
   * `index`: the position of the record in the call. `key`: the text of the values of the key, by which rows
   * replace each other. `fields`: in place of the payload.
   */
  constructor(
    private readonly kind: RowKind,
    readonly index: number,
    readonly key: string | undefined,
    private readonly fields: JsonObject | undefined,
  ) {}

  get table(): string {
    return this.kind.table;
  }

  get op(): RowKind["op"] {
    return this.kind.op;
  }

  get names(): readonly string[] {
    return this.fields?.names ?? this.kind.names;
  }

  get shape(): Shape | undefined {
    return this.kind.shape;
  }

  get isChange(): boolean {
    return this.kind.isChange;
  }

  /** The fields that have a `literal`; undefined if there are none. */
  get literals(): ReadonlyMap<string, Field> | undefined {
    const { shape } = this.kind;
    return shape && this.fields === undefined ? literalsOf(shape) : undefined;
  }

  get record(): StepRecord {
    return this.kind.payloads.records.at(this.index);
  }

  get object(): JsonObject {
    return this.fields ?? this.kind.payloads.objectAt(this.index);
  }

  /** True only if it has the same table, fields and shape. */
  isLike(other: Row): boolean {
    return this.kind === other.kind && this.fields === other.fields;
  }

  withFields(fields: JsonObject): Row {
    return new Row(this.kind, this.index, this.key, fields);
  }

  withKey(key: string, fields: JsonObject | undefined = this.fields): Row {
    return new Row(this.kind, this.index, key, fields);
  }
}

/** Those of a call. A row is read field by field, so the last one is kept. */
export class Payloads {
  #index = -1;
  #object: JsonObject | undefined;

  constructor(readonly records: RecordList) {}

  objectAt(index: number): JsonObject {
    if (index === this.#index && this.#object !== undefined) return this.#object;
    this.#object = this.records.at(index).object;
    this.#index = index;
    return this.#object;
  }
}

const literalsOf = cachedByShape(({ fields }) => {
  const found = fields.filter(({ literal }) => literal !== undefined);
  return found.length === 0 ? undefined : new Map(found.map((field) => [field.name, field]));
});
