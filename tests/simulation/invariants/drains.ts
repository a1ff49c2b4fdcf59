import type { Millis } from "../../../lib/base/mod.ts";
import type { Effect } from "../../../lib/cluster/raft/mod.ts";
import { decodeCommand } from "../../../lib/cluster/state/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";
import type { NodeProcess } from "../machine.ts";

type Drain = { readonly since: Millis; readonly timeout: Millis };

/** A draining service is removed only after its timeout or after it has reported that it is idle. */
export class Drains implements Invariant {
  readonly name = "drains never end early";
  readonly #drains = new Map<string, Drain>();
  readonly #idle = new Set<string>();
  /** Times at which leaders appended `end_drain` commands, by log position. */
  readonly #proposals = new Map<string, Millis>();

  constructor(readonly world: SimulationView) {}

  /** Called before a service reports that it is idle. */
  onReportedIdle(registrationId: string): void {
    if (this.#drains.has(registrationId)) this.#idle.add(registrationId);
  }

  onEffect(process: NodeProcess, effect: Effect): void {
    if (effect.type !== "persist" || process.status.role !== "leader") return;
    for (const { index, term, kind, data } of effect.entries) {
      if (kind !== "command" || term !== process.status.term) continue;
      if (decodeCommand(data).command.type !== "end_drain") continue;
      this.#proposals.set(`${index}/${term}`, this.world.now);
    }
  }

  onCommit({ entry, command }: CommittedEntry): void {
    const { now, ledger } = this.world;
    // Outdated and repeated commands have no effect.
    if (ledger.events.at(-1)?.revision !== entry.index) return;
    if (command?.type === "drain_service") {
      this.#drains.set(command.registrationId, { since: now, timeout: command.timeout });
    } else if (command?.type === "end_drain") {
      this.#check(command.registrationId, `${entry.index}/${entry.term}`);
    }
  }

  #check(registrationId: string, position: string): void {
    this.world.coverage.count("drains ended");
    const drain = this.#drains.get(registrationId);
    const endedAt = this.#proposals.get(position);
    if (drain === undefined || endedAt === undefined || this.#idle.has(registrationId)) return;
    const shortest = drain.timeout / (1 + this.world.settings.drift) - 1;
    const elapsed = endedAt - drain.since;
    if (elapsed >= shortest) return;
    this.world.fail(
      this.name,
      `${registrationId} was removed after ${elapsed.toFixed(1)} ms at ${position}; its drain ` +
        `timeout is ${drain.timeout} ms`,
    );
  }
}
