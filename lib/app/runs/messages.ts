/** What a node and the process of a run say to each other, one message per line. */
import { Buffer } from "node:buffer";
import { deserialize, serialize } from "node:v8";
import type { Millis } from "../../base/mod.ts";
import type { Config } from "../../base/config/mod.ts";
import type { AttemptEnding, JobLetter, Run, RunReport } from "../../cluster/state/mod.ts";
import type { AllowedFolders } from "../../formats/mod.ts";
import type { JobSpec, Period } from "../../model/job/mod.ts";

/** What a run takes from its node. */
export type NodeLimits = {
  /** An upgrade can replace the program while the node runs. */
  readonly version: string;
  readonly config: Pick<Config, "buffer" | "cluster" | "limits" | "retention" | "records" | "tls">;
  readonly files: AllowedFolders;
};

/** `until` is a wall-clock time, since the processes share no other clock. */
export type Lease = { readonly until: Millis; readonly remainingMs: Millis };

export type Assignment = NodeLimits & Pick<Run, "period" | "isFromStart"> & {
  readonly spec: JobSpec;
  /** Set if the job continues. */
  readonly dataDir: string | undefined;
  /** The dead letters that the run replays, or else those that it must know of. */
  readonly letters: readonly JobLetter[];
  /** The periods of the runs in the history that have written their target. */
  readonly written: readonly Period[];
  readonly isReplay: boolean;
  /** See `JobMemory.isBehind`. */
  readonly isBehind: boolean;
  readonly lease: Lease;
};

/** On standard input, whose end also ends the run. */
export type ToRun =
  | { readonly type: "start"; readonly assignment: Assignment }
  | { readonly type: "lease"; readonly lease: Lease }
  | { readonly type: "stop" }
  /** Answers `letters`. */
  | { readonly type: "stored"; readonly error: string | undefined };

/** On standard error, since a sink can write any line to standard output. */
export type FromRun =
  | { readonly type: "output"; readonly text: string }
  | { readonly type: "progress" } & Pick<RunReport, "finished" | "share">
  /** Precedes the first record for a sink. */
  | { readonly type: "writing" }
  | { readonly type: "letters"; readonly lines: readonly string[] }
  | { readonly type: "removed"; readonly numbers: readonly number[] }
  | {
    readonly type: "ended";
    readonly ending: AttemptEnding;
    readonly report: Omit<RunReport, "log">;
  };

/** Tells a message from what the runtime prints, as after a crash. */
const MARK = "\x1e";

export function encodeMessage(message: ToRun | FromRun): string {
  return `${MARK}${serialize(message).toString("base64")}\n`;
}

/** Splits what arrives on a pipe into messages and other lines. */
export class MessageReader<Message extends ToRun | FromRun> {
  readonly #decoder = new TextDecoder();
  #rest = "";

  /** A last line without a line break is never returned: the process was killed while it wrote that. */
  read(bytes: Uint8Array): (Message | string)[] {
    const [first = "", ...others] = this.#decoder.decode(bytes, { stream: true }).split("\n");
    const lines = [this.#rest + first, ...others];
    this.#rest = lines.pop() as string;
    return lines.map((line) =>
      line.startsWith(MARK) ? deserialize(Buffer.from(line.slice(1), "base64")) : `${line}\n`
    );
  }
}
