/** The encoders of a sink, by target and by the types of the source. */
import { hash } from "node:crypto";
import { STEP_LIMITS } from "../../base/mod.ts";
import {
  cachedByShape,
  InvalidJsonError,
  RecordError,
  type StepRecord,
} from "../../model/record/mod.ts";
import { OutputNotices } from "../changed_values.ts";
import type { CreateEncoder, Encoder, FormatOutput, OutputOptions } from "../formats/output.ts";
import { OpenTargets } from "../options/open_targets.ts";
import { rejected, type StepResult, type StepStatus } from "../step.ts";
import { isTombstone, NO_ROW, warnOfTombstone } from "../tombstone.ts";

/** Undefined if the payload cannot be a line. */
type ToLine = (payload: Uint8Array) => Uint8Array | undefined;

const typesOf = cachedByShape(({ fields }) =>
  hash("sha256", JSON.stringify(fields.map(({ name, type }) => [name, type])), "base64")
);

export class Encoders {
  readonly missing: OutputNotices = new OutputNotices();
  readonly #known = new OpenTargets<{ encoder?: Encoder }>(
    () => ({}),
    () => {},
    STEP_LIMITS.openObjects,
  );
  #create: CreateEncoder | undefined;

  constructor(
    private readonly output: FormatOutput,
    private readonly options: OutputOptions,
    private readonly lineOf: ToLine,
  ) {}

  /** Before any other call. */
  async load(): Promise<void> {
    this.#create ??= await this.output.load(this.options, this.missing);
  }

  /** Records with the same key can be in one object. */
  keyOf(target: string, record: StepRecord | undefined): string {
    const shape = this.output.isBinary ? record?.shape : undefined;
    return shape === undefined ? target : `${typesOf(shape)}\0${target}`;
  }

  get(target: string, record: StepRecord | undefined): Encoder {
    return this.#known.get(this.keyOf(target, record)).encoder ??= this.#create!(record?.shape);
  }

  /** The line that the encoder needs later, or why it refuses the record. */
  toLine(
    encoder: Encoder,
    record: StepRecord,
    status: StepStatus,
  ): string | Uint8Array | StepResult {
    try {
      encoder.accept(record);
    } catch (error) {
      if (error instanceof RecordError || error instanceof InvalidJsonError) {
        return rejected(isTombstone(record) ? NO_ROW : error.message);
      }
      throw error;
    }
    const text = record.knownText;
    if (!text) warnOfTombstone(record, status);
    if (text !== undefined && !text.includes("\n")) return text;
    return this.lineOf(record.payload) ?? rejected("the payload has several lines and is not JSON");
  }
}
