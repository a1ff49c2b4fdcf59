import { concatBytes } from "../../../base/mod.ts";
import type { BodyFrame } from "./frame.ts";

/** Joins the fragments of requests or responses. Only one body at a time is incomplete. */
export class BodyAssembler {
  #id: number | undefined;
  #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(private readonly maxBytes: number) {}

  /** Returns the complete body after its last fragment, or "oversized" if it exceeds the limit. */
  add({ id, data, more }: BodyFrame): Uint8Array | "oversized" | undefined {
    // A new id means that the sender has dropped the previous body.
    if (id !== this.#id) this.#reset(id);
    this.#bytes += data.length;
    if (this.#bytes > this.maxBytes) return "oversized";
    if (!more && this.#parts.length === 0) return data;
    this.#parts.push(data);
    if (more) return undefined;
    const whole = concatBytes(this.#parts);
    this.#reset(undefined);
    return whole;
  }

  #reset(id: number | undefined): void {
    this.#id = id;
    this.#parts = [];
    this.#bytes = 0;
  }
}
