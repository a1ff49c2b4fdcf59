import type { Buffer } from "node:buffer";

/** The standard input of a job, which a source reads like a file that grows. */
export interface InputStream {
  /** Whether no read starts before the one before it. Until then all bytes are kept. */
  isForwardOnly: boolean;
  readonly state: "open" | "ended" | "closed";
  readonly size: number;
  /** Reads no more from the stream. */
  close(): void;
  /** Resolves when there are more than `size` bytes, or no more will come. */
  waitForMore(size: number): Promise<void>;
  readSize(): Promise<number>;
  read(at: number, count: number): Promise<Buffer>;
}
