import { ConveyorError } from "../../../base/mod.ts";
import type { DataChunk__Output } from "../../../../proto/gen/conveyor_etl/backup/DataChunk.ts";
import type { RequestFlow, RequestListener } from "../rpc/method_registrar.ts";

/** Chunks that are queued before the client has to wait. */
const QUEUED_CHUNKS = 4;

/** Makes the requests of an upload readable as a stream of bytes. */
export class UploadReceiver implements RequestListener<DataChunk__Output> {
  readonly chunks: ReadableStream<Uint8Array>;
  #controller!: ReadableStreamDefaultController<Uint8Array>;
  #offset = 0;
  #hasEnded = false;

  constructor(private readonly flow: RequestFlow) {
    this.chunks = new ReadableStream({
      start: (controller) => void (this.#controller = controller),
      pull: () => this.flow.resume(),
      cancel: () => void (this.#hasEnded = true),
    }, { highWaterMark: QUEUED_CHUNKS });
  }

  next({ data, offset }: DataChunk__Output): void {
    if (this.#hasEnded) return;
    if (Number(offset) !== this.#offset) {
      const message = `offset: must be ${this.#offset}, the bytes sent before, got ${offset}`;
      throw new ConveyorError("invalid_argument", message);
    }
    this.#offset += data.length;
    if (data.length > 0) this.#controller.enqueue(data);
    if ((this.#controller.desiredSize ?? 0) <= 0) this.flow.pause();
  }

  complete(): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#controller.close();
  }

  fail(error: unknown): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#controller.error(error);
  }
}
