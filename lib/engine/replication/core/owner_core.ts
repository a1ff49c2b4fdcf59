import type { Millis, NodeId } from "../../../base/mod.ts";
import { LetterLogs } from "./letter_logs.ts";
import type { LogEpoch, LogId, OwnerEffect, OwnerInput, Peer, Task } from "./protocol.ts";
import type { Range } from "./ranges.ts";
import { Replication } from "./replication.ts";
import { afterCopies, afterView, epochOf, isOwner, type Role, tasksOf } from "./roles.ts";
import { TaskQueue } from "./task_queue.ts";

/** Decides what one node does with each partition, and which of its records and dead letters need a copy. */
export class OwnerCore {
  readonly #roles = new Map<LogId, Role>();
  /** Owned partitions that may lack records. */
  readonly #incomplete = new Set<LogId>();
  readonly #tasks = new TaskQueue();
  readonly #records = new Replication(
    "records",
    (effect) => this.#effects.push(effect),
    (log) => this.#plan(log),
  );
  readonly #letters = new LetterLogs((effect) => this.#effects.push(effect));
  #peers: readonly Peer[] = [];
  #excusable: readonly NodeId[] = [];
  #effects: OwnerEffect[] = [];

  /** When the core needs a `tick`. */
  get deadline(): Millis {
    return Math.min(this.#records.deadline, this.#letters.deadline, this.#tasks.deadline);
  }

  get roles(): ReadonlyMap<LogId, Role> {
    return this.#roles;
  }

  get records(): Pick<Replication, "stateOf" | "logs"> {
    return this.#records;
  }

  get letters(): Pick<LetterLogs, "holders" | "isComplete" | "wasComplete" | "mayDrain"> & {
    readonly replication: Pick<Replication, "stateOf">;
  } {
    return this.#letters;
  }

  /** Whether an owned partition may lack records. */
  get hasGaps(): boolean {
    return this.#incomplete.size > 0;
  }

  step(now: Millis, input: OwnerInput): OwnerEffect[] {
    this.#apply(now, input);
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  #apply(now: Millis, input: OwnerInput): void {
    switch (input.type) {
      case "observed":
        for (const view of input.views) {
          this.#become(view.log, afterView(this.#roles.get(view.log), view));
        }
        return;
      case "fenced":
        for (const { log, epoch } of input.partitions) {
          this.#become(log, { name: "releasing", epoch });
        }
        return;
      case "unfenced":
        for (const [log, role] of this.#current(input.partitions)) {
          if (role.name === "releasing") this.#become(log, undefined);
        }
        return;
      case "done":
        return this.#onDone(now, input.task, input.finished);
      case "peers":
      case "silences":
      case "tick":
        this.#records.step(now, input);
        this.#letters.step(now, input);
        if (input.type === "peers") this.#onPeers(input.peers, input.copyCount);
        if (input.type === "tick") this.#startTasks(now);
        return;
      case "stored":
      case "passed":
      case "sent":
      case "compared":
        return (input.lane === "letters" ? this.#letters : this.#records).step(now, input);
      case "letters_changed":
      case "letters_removed":
      case "tidied":
        return this.#letters.step(now, input);
      default: {
        const rest: never = input;
        return rest;
      }
    }
  }

  /** The only change of a role. */
  #become(log: LogId, role: Role | undefined): void {
    const before = this.#roles.get(log);
    if (role === undefined) this.#roles.delete(log);
    else this.#roles.set(log, role);
    const continues = isOwner(before) && isOwner(role) && epochOf(before) === epochOf(role);
    const isCopied = isOwner(role) && role.view.copies !== "off" && this.#peers.length > 0;
    if (!(continues && isCopied) && this.#records.close(log)) {
      this.#effects.push({ type: "closed", log });
    }
    if (isOwner(before) && !continues) this.#effects.push({ type: "disown", log });
    this.#incomplete.delete(log);
    if (isOwner(role)) {
      const { name, view } = role;
      if (isCopied && this.#records.stateOf(log) === undefined) this.#records.open(view, view.last);
      const [mayLack, isRenumbering] = [name !== "owning", view.hasRecords];
      if (mayLack) this.#incomplete.add(log);
      this.#effects.push({
        type: "own",
        log,
        epoch: view.epoch,
        isNew: !continues,
        mayLack,
        isRenumbering,
      });
    }
    this.#plan(log);
  }

  #onDone(now: Millis, task: Task, finished: readonly LogEpoch[]): void {
    for (const [log, role] of this.#current(finished)) {
      const next = afterCopies(role, task);
      if (next !== role) this.#become(log, next);
    }
    this.#tasks.end(now, task);
  }

  #onPeers(peers: readonly Peer[], copyCount: number): void {
    this.#peers = peers;
    // With three voters, a second absence stops the cluster.
    this.#excusable = peers.length - copyCount < 2
      ? []
      : peers.filter((it) => it.isAway).map((it) => it.nodeId);
    for (const log of this.#roles.keys()) this.#plan(log);
  }

  #plan(log: LogId): void {
    const isCopied = () => this.#records.stateOf(log)?.phase.name === "copied";
    const isPresent = ({ place }: Range) =>
      place.state === "copied" && place.holders.every((id) => this.#records.isPresent(id));
    const isOnPresentNodes = () => this.#records.stateOf(log)?.ranges.every(isPresent) === true;
    const protection = { isCopied, isOnPresentNodes, excusable: this.#excusable };
    this.#tasks.set(log, tasksOf(this.#roles.get(log), protection));
  }

  #startTasks(now: Millis): void {
    for (const { task, logs, failures } of this.#tasks.start(now)) {
      const partitions = logs.map((log) => ({ log, epoch: epochOf(this.#roles.get(log) as Role) }));
      this.#effects.push({ type: "run", task, partitions, failures });
    }
  }

  /** The roles of those whose epoch has not ended. */
  #current(partitions: readonly LogEpoch[]): (readonly [LogId, Role])[] {
    return partitions.flatMap(({ log, epoch }) => {
      const role = this.#roles.get(log);
      return role !== undefined && epochOf(role) === epoch ? [[log, role] as const] : [];
    });
  }
}
