/** What the sources share that read one stream as one partition. */
import { Buffer } from "node:buffer";
import type * as z from "zod";
import { parseJson } from "../../model/expressions/mod.ts";
import { restartRemedy } from "../job.ts";
import { type PartitionRead, PermanentError, type StepContext } from "../step.ts";

const LAG_INTERVAL_MS = 5_000;

export function encodePosition(position: object): Uint8Array {
  return Buffer.from(JSON.stringify(position));
}

export function decodePosition<T>(schema: z.ZodType<T>, bytes: Uint8Array): T | undefined {
  return schema.safeParse(parseJson(Buffer.from(bytes).toString())).data;
}

/** Returns undefined for a first run. Throws PermanentError if the position is that of another stream. */
export function findPosition<T extends { readonly stream: string }>(
  schema: z.ZodType<T>,
  stream: string,
  { from }: PartitionRead,
  context: StepContext,
): T | undefined {
  if (from === undefined || from.position.length === 0) return undefined;
  const position = decodePosition(schema, from.position);
  if (position?.stream === stream) return position;
  if (from.sequence === 0n) return undefined;
  throw new PermanentError(
    `the offset belongs to another stream than ${stream}; change stream back, ` +
      `or start from the beginning with ${restartRemedy(context)}`,
  );
}

/** Shows the distance from the committed offset to the end of a stream. */
export class StreamLag {
  /** The pushes that are not committed yet. */
  readonly #pushes: { readonly last: bigint; readonly count: number }[] = [];
  #pushedCount = 0;

  constructor(
    private readonly name: string,
    private readonly read: PartitionRead,
    private readonly context: StepContext,
  ) {}

  /** Call it before `records` are pushed. `unreadCount` counts what follows them, if that is known. */
  update(records: readonly { readonly sequence: bigint }[], unreadCount: number | undefined): void {
    const { partition, progress, signal } = this.read;
    if (progress === undefined || signal.aborted) return;
    const last = records.at(-1)?.sequence;
    if (last !== undefined) this.#pushes.push({ last, count: records.length });
    this.#pushedCount += records.length;
    const { offset } = progress.committed();
    while (this.#pushes[0] !== undefined && this.#pushes[0].last <= offset) {
      this.#pushedCount -= this.#pushes[0].count;
      this.#pushes.shift();
    }
    const lag = unreadCount === undefined
      ? undefined
      : { name: this.name, records: unreadCount + this.#pushedCount };
    this.context.status.setLag(partition, lag);
  }

  /** Keeps the lag current while a push waits for room. */
  async follow(
    push: Promise<unknown>,
    countUnread: () => Promise<number | undefined>,
  ): Promise<void> {
    let isWaiting = true;
    const measure = async (): Promise<void> => {
      const count = await countUnread().catch(() => undefined);
      if (!isWaiting) return;
      this.update([], count);
      cancel = this.context.timers.after(LAG_INTERVAL_MS, measure);
    };
    let cancel = this.context.timers.after(LAG_INTERVAL_MS, measure);
    try {
      await push;
    } finally {
      isWaiting = false;
      cancel();
    }
  }
}
