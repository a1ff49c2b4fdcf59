import { KIB, tryParseJson } from "../../base/mod.ts";
import type { JobLetter } from "../../cluster/state/mod.ts";
import type { RejectedRecord } from "../../loads/mod.ts";
import { CommandError, parseReject, type RejectStore } from "../cli/jobs/mod.ts";
import type { NodeLink } from "./node_link.ts";

/** Each call is one entry of the Raft log. */
const CALL_LENGTH = 256 * KIB;

/** The dead letters of a scheduled job, which the cluster keeps in place of a file. */
export class StoredRejects implements RejectStore {
  readonly path = "the cluster";
  readonly isRegular = true;
  readonly discardRemedy = "discard them with `dead discard`";
  #old: readonly JobLetter[];
  #addedCount = 0;

  constructor(
    private readonly link: Pick<NodeLink, "send" | "store">,
    letters: readonly JobLetter[],
  ) {
    this.#old = letters;
  }

  get oldBytes(): number {
    return this.#old.reduce((sum, { line }) => sum + line.length, 0);
  }

  async append(lines: readonly string[]): Promise<void> {
    for (const part of splitLines(lines)) {
      const error = await this.link.store(part);
      if (error !== undefined) throw new CommandError(`cannot store dead letters: ${error}`);
      this.#addedCount += part.length;
    }
  }

  async *read(): AsyncGenerator<RejectedRecord> {
    for (const { line, number } of this.#old) yield parseReject(line, `dead letter ${number}`);
  }

  readMetadata(_pipelineIds: ReadonlySet<string>, name: string): Promise<(string | undefined)[]> {
    return Promise.resolve(
      this.#old.map(({ line }) => Object(tryParseJson(line)).metadata?.[name]),
    );
  }

  remove(
    _pipelineIds: ReadonlySet<string>,
    isRemoved: (index: number) => boolean,
  ): Promise<number> {
    const { removed = [], kept = [] } = Object.groupBy(
      this.#old,
      (_, index) => isRemoved(index) ? "removed" : "kept",
    );
    this.link.send({ type: "removed", numbers: removed.map(({ number }) => number) });
    this.#old = kept;
    return Promise.resolve(kept.length + this.#addedCount);
  }

  [Symbol.dispose](): void {}
}

function* splitLines(lines: readonly string[]): Generator<readonly string[]> {
  let part: string[] = [];
  let length = 0;
  for (const line of lines) {
    part.push(line);
    length += line.length;
    if (length < CALL_LENGTH) continue;
    yield part;
    part = [];
    length = 0;
  }
  if (part.length > 0) yield part;
}
