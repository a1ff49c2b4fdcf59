import assert from "node:assert/strict";
import type { HeartbeatCommand, HeartbeatCommands } from "../../../cluster/state/mod.ts";
import { DeliveredCommands } from "./delivered_commands.ts";

const HEARTBEAT = { serviceId: "a", registrationId: "reg-1" };

function due(
  generation: number,
  all: readonly number[],
  revoked: readonly number[] = [],
): HeartbeatCommands {
  const commands: HeartbeatCommand[] = [];
  if (revoked.length > 0) {
    commands.push({ type: "revoke", groupId: "g", partitions: revoked, generation });
  }
  commands.push({ type: "assign", groupId: "g", partitions: all, generation, all });
  return { commands, generations: new Map([["g", generation]]) };
}

/** One heartbeat stream. */
class Stream {
  readonly delivered = new DeliveredCommands();

  /** Returns the commands in the next response, as `-revoked +new =all`. */
  respond(due: HeartbeatCommands | undefined): string {
    const { commands = [] } = this.delivered.selectUndelivered("reg-1", due) ?? {};
    return commands.map((command) => {
      if (command.type === "revoke") return `-${command.partitions}`;
      return command.type === "assign" ? `+${command.partitions} =${command.all}` : command.type;
    }).join(" ");
  }

  /** Sends a heartbeat, optionally with a generation; returns the acknowledged generation. */
  heartbeat(generation?: number): number | undefined {
    const groups = generation === undefined ? {} : { groups: new Map([["g", generation]]) };
    return this.delivered.acknowledge({ ...HEARTBEAT, ...groups }).groups?.get("g");
  }
}

Deno.test("assigned partitions are sent until a heartbeat acknowledges them", () => {
  const stream = new Stream();
  assert.equal(stream.respond(due(1, [0, 1])), "+0,1 =0,1");
  assert.equal(stream.respond(due(1, [0, 1])), "+0,1 =0,1");
  assert.equal(stream.heartbeat(), 1);
  assert.equal(stream.respond(due(1, [0, 1])), "");
  assert.equal(stream.heartbeat(), undefined);
  assert.equal(stream.respond(due(1, [0, 1, 2])), "+2 =0,1,2");
});

Deno.test("a heartbeat with generations acknowledges only those", () => {
  const stream = new Stream();
  stream.respond(due(5, [0, 1]));
  assert.equal(stream.heartbeat(4), 4);
  assert.equal(stream.respond(due(5, [0, 1])), "+0,1 =0,1");
  assert.equal(stream.heartbeat(5), 5);
  assert.equal(stream.respond(due(5, [0, 1])), "");
});

Deno.test("a revocation is sent until a heartbeat acknowledges it", () => {
  const stream = new Stream();
  stream.respond(due(1, [0, 1]));
  stream.heartbeat();
  assert.equal(stream.respond(due(2, [0], [1])), "-1");
  assert.equal(stream.respond(due(2, [0], [1])), "-1");
  assert.equal(stream.heartbeat(), 2);
  assert.equal(stream.respond(due(2, [0])), "");
  assert.equal(stream.respond(due(3, [0, 1])), "+1 =0,1");
});

Deno.test("each stream tracks its own deliveries", () => {
  const [one, other] = [new Stream(), new Stream()];
  one.respond(due(1, [0, 1]));
  one.heartbeat();
  assert.equal(other.heartbeat(), undefined);
  assert.equal(other.respond(due(1, [0, 1])), "+0,1 =0,1");
});

Deno.test("a member that leaves and rejoins a group gets all its partitions again", () => {
  for (const gone of [undefined, { ...due(2, []), commands: [], generations: new Map() }]) {
    const stream = new Stream();
    stream.respond(due(1, [0]));
    stream.heartbeat();
    assert.equal(stream.respond(gone), "");
    assert.equal(stream.respond(due(3, [0])), "+0 =0");
  }
});

Deno.test("registrations on one stream are independent", () => {
  const delivered = new DeliveredCommands();
  delivered.selectUndelivered("reg-1", due(1, [0]));
  assert.equal(delivered.acknowledge({ ...HEARTBEAT, registrationId: "reg-2" }).groups, undefined);
  assert.equal(delivered.selectUndelivered("reg-2", due(1, [0]))?.commands.length, 1);
  assert.equal(delivered.acknowledge(HEARTBEAT).groups?.get("g"), 1);
});

Deno.test("other commands are sent unchanged", () => {
  const drain = { type: "drain", reason: "r", timeout: 1 } as const;
  assert.deepEqual(
    new DeliveredCommands().selectUndelivered("reg-1", {
      commands: [drain],
      generations: new Map(),
    }),
    {
      commands: [drain],
      generations: new Map(),
    },
  );
});

Deno.test("`resume` is sent once per stream, and again after another drain", () => {
  const resume: HeartbeatCommands = { commands: [{ type: "resume" }], generations: new Map() };
  const drain: HeartbeatCommands = {
    commands: [{ type: "drain", reason: "r", timeout: 1 }],
    generations: new Map(),
  };
  const stream = new Stream();
  assert.equal(stream.respond(resume), "resume");
  assert.equal(stream.respond(resume), "");
  assert.equal(new Stream().respond(resume), "resume");
  assert.equal(stream.respond(drain), "drain");
  assert.equal(stream.respond(resume), "resume");
});

Deno.test("partition commands are sent along with `resume`", () => {
  const stream = new Stream();
  const partitions = due(1, [0]);
  const both = { ...partitions, commands: [{ type: "resume" as const }, ...partitions.commands] };
  assert.equal(stream.respond(both), "resume +0 =0");
  assert.equal(stream.respond(both), "+0 =0");
});
