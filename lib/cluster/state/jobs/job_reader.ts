import { invalid } from "../encoding/codec.ts";
import type { FieldReader } from "../encoding/record_codec.ts";
import { JOB_HEAD, STORED_JOB_LETTER } from "./codec.ts";
import type { JobLetter } from "./job.ts";
import type { JobTable } from "./job_table.ts";

/** Reads jobs from a snapshot, in which the dead letters and chunks of a job precede its head. */
export class JobReader {
  #letters: JobLetter[] = [];
  #chunks: Uint8Array[] = [];

  constructor(private readonly table: JobTable) {}

  readLetter(fields: FieldReader): void {
    this.#letters.push(STORED_JOB_LETTER.read(fields));
  }

  readChunk(fields: FieldReader): void {
    this.#chunks.push(fields.bytes());
  }

  readHead(fields: FieldReader): void {
    const head = JOB_HEAD.read(fields);
    const memory = { ...head.memory, chunks: this.#chunks };
    this.table.put({ ...head, letters: this.#letters, memory });
    this.#letters = [];
    this.#chunks = [];
  }

  checkComplete(): void {
    if (this.#letters.length + this.#chunks.length > 0) invalid("the head of a job is missing");
  }
}
