/** The step of `mask` and `remove`. */
import { Buffer } from "node:buffer";
import { BoundedMap } from "../base/mod.ts";
import { type Edit, JsonObject, type StepRecord, withMetadata } from "../model/record/mod.ts";
import { adviceOf } from "../steps/advice.ts";
import type { MissingFields } from "../steps/missing_fields.ts";
import type { HiddenNames, OutputStream, PassStep, TransformContext } from "../steps/step.ts";
import type { HiddenPath } from "./hidden_path.ts";
import { HiddenTable } from "./hidden_table.ts";
import { transformEach, type Transformed } from "./transform_each.ts";

export type HideOptions = {
  readonly names: HiddenNames;
  readonly edit: Edit;
  /** Whether `edit` also applies to the key of a change. Without its fields, all keys would be equal. */
  readonly editsKeys: boolean;
};

const CACHED_TABLES = 10_000;
const NO_METADATA: ReadonlyMap<string, string> = new Map();

export function hideFields(
  options: HideOptions,
  context: TransformContext<"hides" | "rows">,
): PassStep {
  const hider = new Hider(options, context);
  return transformEach(
    context,
    (record, missing) => hider.hide(record, missing),
    (_count, _signal, pass) => {
      hider.refresh();
      return pass();
    },
  );
}

class Hider {
  readonly #tables = new BoundedMap<string, HiddenTable>(CACHED_TABLES);
  #others: readonly HiddenNames[] | undefined;
  #readsTables = false;
  #last: { readonly metadata: unknown; readonly table: HiddenTable } | undefined;

  constructor(
    private readonly options: HideOptions,
    private readonly context: TransformContext<"hides" | "rows">,
  ) {}

  /** An edit of another step does not replace this one. */
  refresh(): void {
    const others = this.context.hiddenByOthers?.();
    this.#readsTables = [this.options.names, ...others ?? []]
      .some((it) => it.columns.length + it.clearColumns.length + it.ignore.length > 0);
    if (others === this.#others) return;
    this.#others = others;
    this.#tables.clear();
    this.#last = undefined;
  }

  hide(record: StepRecord, missing: MissingFields): Transformed {
    const table = this.#tableOf(this.#readsTables ? record.metadata : NO_METADATA);
    if (table.isUntouched) return [record];
    const { object } = record;
    if (table.hasRules && !table.check(record, object.names)) return [];
    if (record.isLarge) return this.#hideLarge(record, object, table, missing);
    for (const it of table.paths) {
      this.#onEdited(it, object.edit(it.path, this.options.edit, it), record, missing);
    }
    return [this.#toOutput(record, object, table)];
  }

  *#hideLarge(
    record: StepRecord,
    object: JsonObject,
    table: HiddenTable,
    missing: MissingFields,
  ): OutputStream {
    for (const it of table.paths) {
      const isFound = yield* object.editYielding(it.path, this.options.edit, it);
      this.#onEdited(it, isFound, record, missing);
      yield;
    }
    yield this.#toOutput(record, object, table);
  }

  #onEdited(
    hidden: HiddenPath,
    isFound: boolean,
    record: StepRecord,
    missing: MissingFields,
  ): void {
    if (!isFound) hidden.checkDeeper(record.text);
    missing.note(hidden.path, isFound, record);
  }

  #toOutput(record: StepRecord, object: JsonObject, table: HiddenTable): StepRecord {
    const { shape } = record;
    const edited = record.withPayload(object);
    const output = record.mayBeChange ? this.#hideInChange(record, edited, table) : edited;
    output.adoptShape(shape && table.shapeOf(shape));
    return output;
  }

  /** A change repeats columns in its key, and in the old row of its metadata. */
  #hideInChange(record: StepRecord, edited: StepRecord, table: HiddenTable): StepRecord {
    const { change: { op, unchanged }, metadata, key } = record;
    if (op === undefined) return edited;
    const { mirrors, pipelineId } = this.context;
    // A SQL sink asks the source for the missing values by this key, and does not store it.
    const isAskedFor = unchanged !== undefined && mirrors?.sinksOf(pipelineId).hasReplica === true;
    const newKey = this.options.editsKeys && !isAskedFor
      ? this.#hideIn(Buffer.from(key).toString(), table)
      : undefined;
    const old = this.#hideIn(metadata.get("old") ?? "", table);
    if (newKey === undefined && old === undefined) return edited;
    return edited.withBytes(withMetadata(
      edited.bytes,
      old === undefined ? metadata : new Map(metadata).set("old", old),
      newKey === undefined ? undefined : Buffer.from(newKey),
    ));
  }

  /** Returns undefined if the text has nothing to hide. */
  #hideIn(text: string, { paths }: HiddenTable): string | undefined {
    const object = text.startsWith("{") ? JsonObject.parse(text) : undefined;
    const found = paths.filter((it) => object?.edit(it.path, this.options.edit, it));
    return found.length > 0 ? object?.toString() : undefined;
  }

  #tableOf(metadata: ReadonlyMap<string, string>): HiddenTable {
    if (this.#last?.metadata === metadata) return this.#last.table;
    const id = `${metadata.get("schema")}\0${metadata.get("table") ?? ""}`;
    let table = this.#tables.get(id);
    if (table === undefined) {
      const own = new Map([...metadata].filter(([name]) => name === "schema" || name === "table"));
      const advice = adviceOf(this.context.mode);
      table = new HiddenTable(this.options.names, this.#others ?? [], own, advice);
      this.#tables.set(id, table);
    }
    this.#last = { metadata, table };
    return table;
  }
}
