import { RecordError, type StepRecord } from "../../model/record/mod.ts";
import type { Encoder, Parts } from "../output.ts";

/**
 * Writes one folder of a template with the types of all its folders. These can have unrelated records, so
 * only `own` refuses one, and takes over if `shared` has no type for it.
 */
export class SharingEncoder implements Encoder {
  writer: Encoder;

  constructor(
    private readonly own: Encoder,
    shared: Encoder,
    private readonly onConflict: (error: RecordError) => void,
  ) {
    this.writer = shared;
  }

  accept(record: StepRecord): string | undefined {
    const line = this.own.accept(record);
    if (this.writer === this.own) return line;
    try {
      this.writer.accept(record);
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      this.writer = this.own;
      this.onConflict(error);
    }
    return line;
  }

  encode(parts: Parts, pathTypes?: string): AsyncIterable<Uint8Array> {
    return this.writer.encode(parts, pathTypes);
  }
}
