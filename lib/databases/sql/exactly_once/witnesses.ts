/** What a sink knows of its committed writes without its database. A head with fewer writes has gone back. */
import * as z from "zod";
import { BoundedMap } from "../../../base/mod.ts";
import type { ClusterMemory } from "../../../steps/step.ts";

/** The last write of a partition. */
const WITNESS = z.object({
  list: z.string(),
  sourceId: z.string(),
  partition: z.number(),
  input: z.string(),
  writes: z.number(),
  /** 0.4.0 omits this and the following fields, which are those of the head. */
  generation: z.number().optional(),
  start: z.string().optional(),
  sink: z.string().optional(),
});

/** The last write of all, and those of the other partitions. */
const SAVED = WITNESS.extend({ others: z.array(WITNESS).default([]) });

export type Witness = Readonly<z.output<typeof WITNESS>>;

/** Partitions whose last write is kept. */
const MAX_WITNESSES = 10_000;

/** Nodes share one text, so each adds what the others have saved. */
export class Witnesses {
  /** By list, the most recent last. */
  readonly #all = new BoundedMap<string, Witness>(MAX_WITNESSES);
  #last: Witness | undefined;
  /** The text that was merged last, and whether it lacks something that this node knows. */
  #saved: { readonly text: string | undefined; readonly isBehind: boolean } | undefined;

  constructor(private readonly memory: ClusterMemory) {}

  /** Every restore loses this one. */
  get last(): Witness | undefined {
    return this.#last;
  }

  get(list: string): Witness | undefined {
    return this.#all.get(list);
  }

  /** With those of other nodes. */
  readAll(): Witness[] {
    this.#merge();
    if (this.#saved?.isBehind) this.#save();
    return [...this.#all.values()];
  }

  add(witnesses: readonly Witness[]): void {
    for (const witness of witnesses) this.#keep(witness);
    if (witnesses.length > 0) this.#save();
  }

  #keep(witness: Witness): void {
    if (!isNewer(witness, this.#all.get(witness.list))) return;
    this.#all.set(witness.list, this.#last = witness);
  }

  #merge(): void {
    const text = this.memory.lastWrite();
    if (this.#saved !== undefined && text === this.#saved.text) return;
    const saved = new Map(decode(text).map((it) => [it.list, it]));
    for (const witness of saved.values()) this.#keep(witness);
    this.#saved = {
      text,
      isBehind: this.#all.values().some((it) => isNewer(it, saved.get(it.list))),
    };
  }

  #save(): void {
    this.memory.noteWrite(() => {
      this.#merge();
      return JSON.stringify({ ...this.#last, others: [...this.#all.values()].slice(0, -1) });
    });
  }
}

function isNewer({ generation = 0, writes }: Witness, other: Witness | undefined): boolean {
  if (other === undefined) return true;
  return generation === (other.generation ?? 0)
    ? writes > other.writes
    : generation > (other.generation ?? 0);
}

function decode(text = ""): Witness[] {
  try {
    const { others, ...last } = SAVED.parse(JSON.parse(text));
    return [...others, last];
  } catch {
    return [];
  }
}
