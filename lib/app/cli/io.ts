import type { Timing } from "../../base/mod.ts";
import type { Connection } from "./connection.ts";

/** Environment of a command, which tests replace. */
export type Io = Timing & {
  /** Writes to stdout. */
  readonly out: (text: string) => void;
  /** Writes data to stdout. Unlike `out`, it fails if a part is lost. */
  readonly outBytes: (bytes: Uint8Array) => Promise<void>;
  /** Writes to stderr. */
  readonly err: (text: string) => void;
  readonly env: Readonly<Record<string, string>>;
  /** Returns undefined if the file does not exist; throws if it cannot be read. */
  readonly readFile: (path: string) => string | undefined;
  /** Whether stdout is a terminal. */
  readonly isTerminal: boolean;
  readonly version: VersionInfo;
  /** Set for commands that call nodes. */
  readonly connection?: Connection;
};

/** Build information. The optional fields are absent when the program runs from source. */
export type VersionInfo = {
  readonly version: string;
  readonly commit?: string;
  /** The program runs on a runtime that Deno has released. */
  readonly runtime?: "release";
  /** Whether the binary can export traces. */
  readonly traces?: boolean;
};
