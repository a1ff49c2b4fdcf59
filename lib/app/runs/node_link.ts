import { lineWriter } from "../../base/telemetry/mod.ts";
import {
  type Assignment,
  encodeMessage,
  type FromRun,
  MessageReader,
  type ToRun,
} from "./messages.ts";
import type { RunLease } from "./lease.ts";

/** The side of a run's process of the pipes to its node. The process ends as soon as the node is gone. */
export class NodeLink {
  readonly #write = lineWriter(Deno.stderr, () => Deno.exit(1));
  readonly #assigned = Promise.withResolvers<Assignment>();
  readonly #stopping = new AbortController();
  #stored: PromiseWithResolvers<string | undefined> | undefined;

  constructor(private readonly lease: RunLease) {
    void this.#listen().finally(() => Deno.exit(1));
  }

  get assignment(): Promise<Assignment> {
    return this.#assigned.promise;
  }

  /** Aborted when the node asks the run to end. */
  get stopping(): AbortSignal {
    return this.#stopping.signal;
  }

  /** Returns when the pipe has the message. */
  send(message: FromRun): void {
    this.#write(encodeMessage(message));
  }

  /** Resolves with undefined when the cluster has the dead letters, or with why it has not. One call at a time. */
  store(lines: readonly string[]): Promise<string | undefined> {
    this.#stored = Promise.withResolvers();
    this.send({ type: "letters", lines });
    return this.#stored.promise;
  }

  async #listen(): Promise<void> {
    const messages = new MessageReader<ToRun>();
    for await (const bytes of Deno.stdin.readable) {
      for (const message of messages.read(bytes)) {
        if (typeof message !== "string") this.#onMessage(message);
      }
    }
  }

  #onMessage(message: ToRun): void {
    switch (message.type) {
      case "start":
        this.lease.extend(message.assignment.lease);
        return this.#assigned.resolve(message.assignment);
      case "lease":
        return this.lease.extend(message.lease);
      case "stop":
        return this.#stopping.abort();
      case "stored":
        return this.#stored?.resolve(message.error);
    }
  }
}
