import { type Clock, messageOf, MIB, type Millis } from "../../base/mod.ts";
import { findReplayedLetters } from "../../cluster/state/mod.ts";
import type { AttemptResult, RunListener, RunProcess, RunTask } from "../../scheduler/mod.ts";
import type { JobDirectories } from "./directories.ts";
import { describeExit, toVerdict, type Verdict } from "./exits.ts";
import type { Child, Exit, Launcher } from "./launcher.ts";
import {
  encodeMessage,
  type FromRun,
  type Lease,
  MessageReader,
  type NodeLimits,
  type ToRun,
} from "./messages.ts";
import { findOutdatedLetters } from "./outdated_letters.ts";

type Parts = {
  readonly launcher: Launcher;
  readonly directories: JobDirectories;
  readonly limits: NodeLimits;
  readonly clock: Clock;
};

const CRASH_TEXT_LENGTH = 16_384;

/** The node's side of the process of an attempt. */
export class AttemptProcess implements RunProcess {
  readonly ended: Promise<AttemptResult>;
  readonly #child: Child;
  #leaseEnd: Millis;
  #verdict: Verdict | undefined;
  #hasWritten = false;
  /** The last lines that the runtime itself has printed. */
  #crashText = "";
  readonly #addedLines: string[] = [];
  readonly #removedLetters: number[] = [];
  #storing: Promise<void> = Promise.resolve();

  constructor(
    private readonly parts: Parts,
    private readonly task: RunTask,
    private readonly listener: RunListener,
  ) {
    const exited = Promise.withResolvers<Exit | string>();
    const messages = new MessageReader<FromRun>();
    const stdout = new TextDecoder();
    this.#leaseEnd = task.leaseEnd;
    // The process loads its code while the directory is unpacked.
    this.#child = parts.launcher.launch(task.job.spec.settings.memoryBytes / MIB, {
      onData: (stream, bytes) => {
        if (stream === "output") listener.onOutput(stdout.decode(bytes, { stream: true }));
        else for (const message of messages.read(bytes)) this.#onMessage(message);
      },
      onExit: exited.resolve,
    });
    this.ended = this.#run(exited.promise);
  }

  extendLease(leaseEnd: Millis): void {
    this.#leaseEnd = Math.max(this.#leaseEnd, leaseEnd);
    this.#send({ type: "lease", lease: this.#lease });
  }

  stop(): void {
    this.#send({ type: "stop" });
  }

  kill(): void {
    this.#child.kill();
  }

  /** The wall clock is read first, so a pause between the two readings shortens the lease. */
  get #lease(): Lease {
    const wall = this.parts.clock.wall();
    const remainingMs = this.#leaseEnd - this.parts.clock.monotonic();
    return { until: wall + remainingMs, remainingMs };
  }

  async #run(exited: Promise<Exit | string>): Promise<AttemptResult> {
    const { job, run } = this.task;
    const dataDir = await this.#assign().catch((error: unknown) => {
      this.#verdict = toVerdict(
        "failed",
        `cannot unpack the state of the job: ${messageOf(error)}`,
      );
      this.kill();
      return undefined;
    });
    const exit = await exited;
    await this.#storing;
    const { ending, report } = this.#verdict ??
      describeExit(exit, this.#crashText, job.spec.settings);
    const outdated = findOutdatedLetters(job, run, { ending, addedLines: this.#addedLines });
    return {
      ending,
      report,
      mayHaveWritten: this.#hasWritten,
      directory: dataDir === undefined ? undefined : await this.#pack(dataDir),
      removedLetters: [...this.#removedLetters, ...outdated],
    };
  }

  /** Returns the data directory, if the job has one. */
  async #assign(): Promise<string | undefined> {
    const { job, run } = this.task;
    const { spec, memory } = job;
    const dataDir = spec.traits.continues ? await this.parts.directories.open(memory) : undefined;
    const isReplay = run.trigger === "replay";
    const letters = isReplay
      ? findReplayedLetters(job, run)
      : dataDir === undefined
      ? []
      : job.letters;
    const { period, isFromStart } = run;
    const own = {
      spec,
      period,
      isFromStart,
      dataDir,
      letters,
      written: job.history.flatMap((it) =>
        it.status === "succeeded" || it.status === "incorrect" ? it.period ?? [] : []
      ),
      isReplay,
      isBehind: memory.isBehind,
      lease: this.#lease,
    };
    this.#send({ type: "start", assignment: { ...this.parts.limits, ...own } });
    return dataDir;
  }

  async #pack(dataDir: string): Promise<AttemptResult["directory"]> {
    try {
      const packed = await this.parts.directories.pack(dataDir);
      if (packed !== undefined) return packed;
      this.listener.onOutput(
        "the state of the job is too large for the cluster, and stays on this node\n",
      );
    } catch (error) {
      this.listener.onOutput(`the state of the job stays on this node: ${messageOf(error)}\n`);
    }
    return "kept";
  }

  #onMessage(message: FromRun | string): void {
    if (typeof message === "string") {
      this.#crashText = (this.#crashText + message).slice(-CRASH_TEXT_LENGTH);
      return this.listener.onOutput(message);
    }
    switch (message.type) {
      case "output":
        return this.listener.onOutput(message.text);
      case "progress":
        return this.listener.onProgress({ finished: message.finished, share: message.share });
      case "writing":
        return void (this.#hasWritten = true);
      case "letters":
        return void (this.#storing = this.#store(message.lines));
      case "removed":
        return message.numbers.forEach((it) => this.#removedLetters.push(it));
      case "ended":
        return void (this.#verdict ??= message);
    }
  }

  async #store(lines: readonly string[]): Promise<void> {
    const error = await this.listener.onDeadLetters(lines).then(() => undefined, messageOf);
    if (error === undefined) lines.forEach((it) => this.#addedLines.push(it));
    this.#send({ type: "stored", error });
  }

  #send(message: ToRun): void {
    this.#child.write(encodeMessage(message));
  }
}
