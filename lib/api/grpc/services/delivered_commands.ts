import type { Heartbeat } from "../../../cluster/node/api.ts";
import type { HeartbeatCommand, HeartbeatCommands } from "../../../cluster/state/mod.ts";

type AssignCommand = Extract<HeartbeatCommand, { type: "assign" }>;

/** Partition commands of one group that a member got on this stream. */
type GroupDelivery = {
  /** Identifies the membership: a member that joins again has acknowledged nothing. */
  joinedRevision: number | undefined;
  /** Partitions whose assignment the member has acknowledged. */
  acknowledged: ReadonlySet<number>;
  /** The member's partitions as of the last response, until it acknowledges them. */
  pending: { readonly generation: number; readonly partitions: readonly number[] } | undefined;
};

/**
 * Tracks the commands that one heartbeat stream has delivered, by registration, so that they are
 * not sent with every response. A service acknowledges partition commands with its next heartbeat;
 * if that lists generations of groups, these count instead. Each stream keeps track for itself:
 * responses on another stream may have been lost with it.
 */
export class DeliveredCommands {
  /** By registration, then by group. */
  readonly #deliveries = new Map<string, Map<string, GroupDelivery>>();
  /** Registrations that have got a `resume` command. */
  readonly #resumed = new Set<string>();

  /** Returns the part of `commands` that the next response has to carry, and records it as sent. */
  selectUndelivered(
    registrationId: string,
    commands: HeartbeatCommands | undefined,
  ): HeartbeatCommands | undefined {
    return this.#selectPartitions(registrationId, this.#selectResume(registrationId, commands));
  }

  /** `resume` is sent once per stream and needs no ack: a service that keeps reading has got it. */
  #selectResume(
    registrationId: string,
    commands: HeartbeatCommands | undefined,
  ): HeartbeatCommands | undefined {
    const others = commands?.commands.filter(({ type }) => type !== "resume") ?? [];
    if (commands === undefined || others.length === commands.commands.length) {
      this.#resumed.delete(registrationId);
      return commands;
    }
    if (this.#resumed.has(registrationId)) return { ...commands, commands: others };
    this.#resumed.add(registrationId);
    return commands;
  }

  #selectPartitions(
    registrationId: string,
    commands: HeartbeatCommands | undefined,
  ): HeartbeatCommands | undefined {
    const previous = this.#deliveries.get(registrationId);
    if (commands === undefined || commands.generations.size === 0) {
      if (previous !== undefined) this.#deliveries.delete(registrationId);
      return commands;
    }
    const deliveries = new Map<string, GroupDelivery>();
    for (const groupId of commands.generations.keys()) {
      const { acknowledged = new Set<number>(), joinedRevision } = previous?.get(groupId) ?? {};
      deliveries.set(groupId, { joinedRevision, acknowledged, pending: undefined });
    }
    const undelivered = commands.commands.flatMap((command) => select(deliveries, command));
    this.#deliveries.set(registrationId, deliveries);
    return { ...commands, commands: undelivered };
  }

  /**
   * Records what `heartbeat` acknowledges. Returns it with the acknowledged generations, unless it
   * lists generations itself.
   */
  acknowledge(heartbeat: Heartbeat): Heartbeat {
    if (this.#deliveries.size === 0) return heartbeat;
    const { groups: reported } = heartbeat;
    const implied = new Map<string, number>();
    for (const [groupId, delivery] of this.#deliveries.get(heartbeat.registrationId) ?? []) {
      const { pending } = delivery;
      if (pending === undefined) continue;
      const generation = reported === undefined ? pending.generation : reported.get(groupId) ?? 0;
      if (generation < pending.generation) continue;
      delivery.acknowledged = new Set(pending.partitions);
      delivery.pending = undefined;
      implied.set(groupId, pending.generation);
    }
    if (reported !== undefined || implied.size === 0) return heartbeat;
    return { ...heartbeat, groups: implied };
  }
}

/** Returns the command as the next response carries it, or nothing if it contains nothing new. */
function select(
  deliveries: ReadonlyMap<string, GroupDelivery>,
  command: HeartbeatCommand,
): HeartbeatCommand[] {
  if (command.type !== "revoke" && command.type !== "assign") return [command];
  const delivery = deliveries.get(command.groupId);
  if (delivery === undefined) return [command];
  if (command.type === "assign") return selectAssign(delivery, command);
  // The `assign` command with the remaining partitions follows in the same response.
  delivery.pending = {
    generation: command.generation,
    partitions: delivery.pending?.partitions ?? [],
  };
  return [command];
}

function selectAssign(delivery: GroupDelivery, command: AssignCommand): HeartbeatCommand[] {
  const { generation, all, joinedRevision } = command;
  if (joinedRevision !== delivery.joinedRevision) {
    delivery.joinedRevision = joinedRevision;
    delivery.acknowledged = new Set();
  }
  const partitions = all.filter((partition) => !delivery.acknowledged.has(partition));
  if (partitions.length === 0) {
    // Forget partitions that the member loses: if it gets them back, they have to be sent again.
    if (delivery.acknowledged.size !== all.length) delivery.acknowledged = new Set(all);
    if (delivery.pending !== undefined) delivery.pending = { generation, partitions: all };
    return [];
  }
  delivery.pending = { generation, partitions: all };
  return [{ ...command, partitions }];
}
