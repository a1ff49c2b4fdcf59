/** The encoders of a sink, by target and by the types of the source. */
import { hash } from "node:crypto";
import { findMessage, STEP_LIMITS } from "../../base/mod.ts";
import {
  cachedByShape,
  InvalidJsonError,
  RecordError,
  type Shape,
  type StepRecord,
} from "../../model/record/mod.ts";
import { MissingFields } from "../../steps/missing_fields.ts";
import { withoutValues } from "../hive_paths.ts";
import type { ReadableFile } from "../input.ts";
import type { CreateEncoder, Encoder, FormatOutput, OutputOptions } from "../output.ts";
import { OpenTargets } from "../../steps/options/open_targets.ts";
import type { LayoutOptions } from "../../steps/options/layout_options.ts";
import { rejected, type StepResult, type StepStatus } from "../../steps/step.ts";
import { SharingEncoder } from "./sharing_encoder.ts";
import { isTombstone, NO_ROW, warnOfTombstone } from "../../steps/tombstone.ts";

/** Undefined if the payload cannot be a line. */
type ToLine = (payload: Uint8Array) => Uint8Array | undefined;

export type ReadFile = (file: ReadableFile) => Promise<void>;

/** Of the source. What a transform has typed can differ from record to record, and widens its column. */
const typesOf = cachedByShape(({ fields }) => {
  const types = fields.filter(({ isDerived }) => !isDerived).map(({ name, type }) => [name, type]);
  return types.length === 0 ? "" : `${hash("sha256", JSON.stringify(types), "base64")}\0`;
});

export class Encoders {
  readonly #missing = new MissingFields();
  readonly #known = new OpenTargets<{ encoder?: Encoder }>(
    () => ({}),
    () => {},
    STEP_LIMITS.openObjects,
  );
  #create: CreateEncoder | undefined;
  /** For an encoder whose records another one has seen. */
  #createSilent: CreateEncoder | undefined;
  /** The types of the last file of each. */
  readonly #written = new WeakMap<Encoder, ReadonlyMap<string, string>>();
  /** Why the folders of a template cannot share their types. */
  #conflict: string | undefined;

  constructor(
    private readonly output: FormatOutput,
    private readonly options: OutputOptions & LayoutOptions,
    private readonly lineOf: ToLine,
  ) {}

  /** Before any other call. */
  async load(): Promise<void> {
    this.#create ??= await this.output.load(this.options, this.#missing);
    this.#createSilent ??= await this.output.load(this.options, new MissingFields());
  }

  /** Records with the same key can be in one object. */
  keyOf(target: string, shape: Shape | undefined): string {
    const { partitionBy, changes } = this.options;
    // The query of a log of changes skips the files of earlier definitions.
    const keepsTypes = this.output.isBinary && (partitionBy === undefined || changes);
    return shape === undefined || !keepsTypes ? target : typesOf(shape) + target;
  }

  /** The partitions of a data set share their columns. */
  get(target: string, shape: Shape | undefined): Encoder {
    const create = (): Encoder => this.#create!(shape);
    const find = (name: string, open: () => Encoder): Encoder =>
      this.#known.get(this.keyOf(name, shape)).encoder ??= open();
    const dataSet = withoutValues(target);
    if (this.options.partitionBy !== undefined) return find(dataSet, create);
    if (dataSet === target || !this.output.isBinary) return find(target, create);
    const shared = find(`\0${dataSet}`, () => this.#createSilent!(shape));
    const onConflict = ({ message }: RecordError): void => {
      this.#conflict ??= `${target} has other types than the folders beside it: ${message}`;
    };
    return find(target, () => new SharingEncoder(create(), shared, onConflict));
  }

  /** Before the first record of an encoder: learns the types of the files from before a restart. */
  async follow(
    target: string,
    shape: Shape | undefined,
    readFirst: (dataSet: string, read: ReadFile) => Promise<void>,
  ): Promise<void> {
    const writer = writerOf(this.get(target, shape));
    // A log of changes has the files of each definition.
    if (writer.follow === undefined || this.options.changes || this.#written.has(writer)) return;
    this.#written.set(writer, new Map());
    // A sink needs no permission to read.
    await readFirst(withoutValues(target), async (file) => {
      this.#written.set(writer, await writer.follow!(file));
    }).catch(() => {});
  }

  /** Call before a file is encoded. Warns if it gets other types than the last one of its encoder. */
  checkTypes(encoder: Encoder, target: string, status: StepStatus): void {
    const writer = writerOf(encoder);
    const types = writer.types?.();
    if (types === undefined) return;
    const before = this.#written.get(writer);
    this.#written.set(writer, types);
    for (const [name, type] of types) {
      const old = before?.get(name) ?? type;
      if (old === type || type === "null") continue;
      status.report({
        kind: "warning",
        code: "type_doubtful",
        key: `type ${name}`,
        text:
          `column ${name} is ${type} in ${
            target || "the new files"
          }, but ${old} in earlier files, to which a ` +
          "reader can round it; read them with union_by_name, and give the column its type in types",
      });
    }
  }

  /** After each call. */
  report(status: StepStatus): void {
    this.#missing.report(status);
    status.report({ kind: "warning", code: "type_doubtful", key: "types", text: this.#conflict });
  }

  /** The line that the encoder needs later, or why it refuses the record. */
  toLine(
    encoder: Encoder,
    record: StepRecord,
    status: StepStatus,
  ): string | Uint8Array | StepResult {
    let line: string | undefined;
    try {
      line = encoder.accept(record);
    } catch (error) {
      if (error instanceof RecordError || error instanceof InvalidJsonError) {
        return isTombstone(record)
          ? rejected(NO_ROW)
          : rejected(error.message, findMessage(error)?.options);
      }
      throw error;
    }
    // A line break in JSON is between its tokens.
    if (line !== undefined) return line.replaceAll(/[\r\n]/g, " ");
    const text = record.knownText;
    if (!text) warnOfTombstone(record, status);
    if (text !== undefined && !text.includes("\n")) return text;
    return this.lineOf(record.payload) ?? rejected("the payload has several lines and is not JSON");
  }
}

function writerOf(encoder: Encoder): Encoder {
  return encoder instanceof SharingEncoder ? encoder.writer : encoder;
}
