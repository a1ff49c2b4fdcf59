import { ConveyorError, nodeId } from "../../base/mod.ts";
import type { LedgerCounts } from "../buffer/mod.ts";
import { type MemberPlane, MemoryCluster } from "../../../tests/support/memory_cluster.ts";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { FEATURE_VERSION, internalSourceOf } from "../../cluster/state/mod.ts";
import { batchOf, statusesOf, TestNode, type TestRecord } from "../fixtures_test.ts";
import type { ResumedOffsets } from "../intake/push.ts";
import { answerPeer } from "../peer_requests.ts";

export class ClusterNode extends TestNode {
  constructor(readonly member: MemberPlane) {
    super(member, member.id);
    member.handleMemberCalls((request) =>
      answerPeer({
        ...this.router.copies.createHandlers(),
        push: (push) => this.router.pushes.acceptForwarded(push),
        copy_problem: () => this.router.intakeProblem ?? "",
      }, request)
    );
  }

  /** Whether the replicated state names it as the owner of partition 0. */
  get isOwner(): boolean {
    return this.member.state.offsets.ownership("src", 0).owner === this.id;
  }
}

/** Nodes that share a pipeline `p` whose sink is `delivered`. */
export class TestCluster {
  readonly time = new VirtualTime();
  readonly cluster = new MemoryCluster(this.time);
  readonly nodes: ClusterNode[] = [];
  /** Payloads in the order in which the sink got them. */
  readonly delivered: string[] = [];

  static async start(
    count: number,
    buffer?: TestNode["bufferSettings"],
  ): Promise<TestCluster> {
    const test = new TestCluster();
    for (let id = 1; id <= count; id++) {
      const node = new ClusterNode(test.cluster.join(nodeId(id)));
      [node.clock, node.timers] = [test.time, test.time];
      node.bufferSettings = buffer ?? node.bufferSettings;
      test.nodes.push(node);
    }
    const spec = pipelineOf("p", [["src", "sink"]]);
    await test.cluster.commit({ type: "create_pipeline", spec });
    for (const node of test.nodes) await node.restart();
    return test;
  }

  /** Makes the nodes known to each other, so that they make copies. */
  async allowCopies(): Promise<void> {
    this.cluster.announceMembers();
    await this.cluster.commit({ type: "raise_feature_version", version: FEATURE_VERSION });
    await this.time.advance(1_000);
  }

  /** Removes a node that is down. */
  async remove(id: number): Promise<void> {
    const { cluster } = this;
    await cluster.commit({
      type: "forget_node",
      nodeId: nodeId(id),
      members: [...cluster.members.keys()],
    });
    cluster.members.delete(nodeId(id));
    cluster.announceMembers();
  }

  node(id: number): ClusterNode {
    const node = this.nodes[id - 1];
    if (node === undefined) throw new RangeError(`no node ${id}`);
    return node;
  }

  get owner(): ClusterNode | undefined {
    const { owner } = this.cluster.leader.state.offsets.ownership("src", 0);
    return this.nodes.find(({ id }) => id === owner);
  }

  get committedOffset(): bigint {
    return this.cluster.leader.state.offsets.get("src")?.get(0)?.offset ?? 0n;
  }

  /** Pushes through a node, and lets time pass until there is a result. */
  async push(
    id: number,
    records: readonly TestRecord[],
    { resumedOffsets, watermark, withinMs = 60_000 }: {
      readonly resumedOffsets?: ResumedOffsets;
      readonly watermark?: number;
      readonly withinMs?: number;
    } = {},
  ): Promise<string[]> {
    const connection = new AbortController();
    const client = { signal: connection.signal, onBackpressure: () => {}, resumedOffsets };
    let result: string[] | ConveyorError | undefined;
    this.node(id).router.pushes.push([batchOf(records, watermark)], client).then(
      (pushed) => result = statusesOf(pushed),
      (error) => result = error,
    );
    for (let ms = 0; ms < withinMs && result === undefined; ms += 50) await this.time.advance(50);
    if (result === undefined) {
      connection.abort();
      return ["waits"];
    }
    if (result instanceof Error) throw result;
    return result;
  }

  /** Each node delivers what it may, for a while. */
  async deliver(ms = 0): Promise<void> {
    for (let passed = 0; passed <= ms; passed += 100) {
      for (const node of this.nodes) {
        if (node.member.isDown) continue;
        const internal = node.router.buffer.findPartition(internalSourceOf("src"), 0);
        for (const partition of [node.partition(), ...(internal ? [internal] : [])]) {
          for (let slice; (slice = node.take(3, partition)) !== undefined;) {
            this.delivered.push(...await node.finish(slice, undefined, partition));
          }
        }
      }
      await this.time.advance(100);
    }
  }

  /** The process crashes. */
  kill(id: number): void {
    this.node(id).member.isDown = true;
  }

  async revive(id: number): Promise<void> {
    const node = this.node(id);
    node.member.isDown = false;
    await node.member.follow();
    await node.restart();
  }

  /** A node that was killed or cut off works again. */
  async return(id: number): Promise<void> {
    const { member } = this.node(id);
    member.isCutOff = false;
    if (member.isDown) await this.revive(id);
    else await member.follow();
  }

  /** Sums of all nodes. */
  get ledger(): LedgerCounts {
    const sum = { accepted: 0, delivered: 0, filtered: 0, dead: 0, waiting: 0 };
    for (const { ledger } of this.nodes) {
      for (const name of Object.keys(sum) as (keyof LedgerCounts)[]) sum[name] += ledger[name];
    }
    return sum;
  }
}
