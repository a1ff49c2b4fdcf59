// No request leaves the process: the notifier gets a `fetch` that calls a mock.

import assert from "node:assert/strict";
import {
  createProblem,
  nodeId,
  type Problem,
  PROBLEM_CODES,
  type ProblemCode,
} from "../../base/mod.ts";
import type { AlertFormatName } from "../../base/config/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import * as mocks from "../../../tests/support/alert_receivers.ts";
import { MemoryCluster } from "../../../tests/support/memory_cluster.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { FEATURE_VERSION } from "../../cluster/state/mod.ts";
import { findFormatName } from "./alert_formats.ts";
import type { AlertMessage } from "./alert_message.ts";
import { type Membership, Notifier } from "./notifier.ts";

const MINUTE_MS = 60_000;
const HEARTBEAT_URL = "https://heartbeat.example/";
const JSON_URL = "https://alerts.example/in";
const PAGERDUTY_URL = "https://events.pagerduty.com/v2/enqueue";
const ALERTMANAGER_URL = "http://alertmanager.example:9093/api/v2/alerts";
const HOSTILE = "<!channel> <users/all> @everyone ```\r\nX-Priority: 5 [a](https://a.example) ";

/** A leader whose problems the test sets. */
class TestLeader implements Disposable {
  readonly time = new VirtualTime();
  readonly receiver: mocks.MockReceiver;
  readonly notifier: Notifier;
  problems: readonly Problem[] = [];
  heartbeatCount = 0;
  postCount = 0;

  constructor(
    url: string,
    createReceiver: (time: VirtualTime) => mocks.MockReceiver,
    format?: AlertFormatName,
  ) {
    this.receiver = createReceiver(this.time);
    this.notifier = new Notifier({
      url,
      format,
      routingKey: mocks.ROUTING_KEY,
      heartbeatUrl: HEARTBEAT_URL,
      afterMs: MINUTE_MS,
      nodeId: nodeId(1),
      clock: this.time,
      timers: this.time,
      logger: silentLogger(),
      fetch: (url, init) =>
        Promise.resolve(new Response(null, { status: this.#answer(url, init) })),
    });
  }

  async formCluster(): Promise<this> {
    const cluster = new MemoryCluster(this.time);
    const member = cluster.join(nodeId(1));
    await cluster.commit({ type: "raise_feature_version", version: FEATURE_VERSION });
    const plane = {
      localState: member.localState,
      leadership: { leader: nodeId(1) },
      versionGate: { isOpen: true },
      read: member.read.bind(member),
      propose: member.propose.bind(member),
    } as Membership["plane"];
    const listProblems = () => Promise.resolve(this.problems);
    this.notifier.attach({ plane, clusterId: "9f2c41d07be35a68", listProblems });
    return this;
  }

  /** Lets the problems last for a while. */
  async have(problems: readonly Problem[], minutes = 2): Promise<void> {
    this.problems = problems;
    await this.time.advance(minutes * MINUTE_MS);
  }

  #answer(url: string, { headers, body }: RequestInit): number {
    if (url === HEARTBEAT_URL) {
      this.heartbeatCount++;
      return 200;
    }
    this.postCount++;
    const type = new Headers(headers).get("content-type") ?? "";
    assert.deepEqual([...new Headers(headers).keys()], ["content-type"]);
    return this.receiver.answer({ url: new URL(url), type, body: String(body) });
  }

  [Symbol.dispose](): void {
    this.notifier.stop();
  }
}

function held(pipelineId: string, text = "records wait"): Problem {
  return createProblem("records_held", { pipelineId, text });
}

function manyHeld(count: number): Problem[] {
  return Array.from({ length: count }, (_, i) => held(`p${i}`));
}

/** Keeps the bodies for which `statusOf` returns 200. */
function receiverWith(statusOf: (body: string) => number): () => mocks.MockReceiver {
  const bodies: string[] = [];
  const answer = ({ body }: mocks.Post): number => {
    const status = statusOf(body);
    if (status === 200) bodies.push(body);
    return status;
  };
  return () => ({ answer, shown: () => bodies });
}

const CHATS = [
  ["https://hooks.slack.com/services/T0/B0/x", mocks.slack],
  ["https://chat.example/hooks/abcdefghijklmnopqrstuvwxyz", mocks.mattermost],
  ["https://chat.googleapis.com/v1/spaces/A/messages?key=k&token=t", mocks.googleChat],
  ["https://discord.com/api/webhooks/1/x", mocks.discord],
  ["https://discord.com/api/webhooks/1/x/slack?thread_id=2", mocks.discord],
  ["https://a.b.environment.api.powerplatform.com:443/powerautomate/x?sig=s", mocks.teams],
  ["https://ntfy.sh/topic?priority=high", mocks.ntfy],
] as const;

for (const [url, createReceiver] of CHATS) {
  Deno.test(`a chat shows the largest messages whole, and without a mention: ${url}`, async () => {
    using leader = await new TestLeader(url, createReceiver).formCluster();
    const codes = Object.keys(PROBLEM_CODES) as ProblemCode[];
    const ofEachCode = codes.map((code) =>
      createProblem(code, { pipelineId: "p", remedy: '"', text: "" })
    );
    const wide = ["a", "b", "c"].map((id) => held(id, HOSTILE + "語😀".repeat(500)));
    for (const problems of [wide, [], ofEachCode]) await leader.have(problems, 5);
    const [start = "", end = "", all = ""] = leader.receiver.shown();
    assert.match(start, /^Conveyor cluster \w+: 3 problems started[^]*pipeline a: .*語/);
    assert.doesNotMatch(start, /[<>\r]|@\w|\nX-|\]\(|:\/\//);
    assert.ok(start.isWellFormed() && (start.match(/`/g)?.length ?? 6) === 6);
    assert.match(end, /3 problems ended[^]*pipeline c/);
    assert.match(all, /\nloss: [^]*…/);
    assert.equal(leader.postCount, 3);
  });
}

const PAGERS = [[PAGERDUTY_URL, mocks.pagerDuty], [ALERTMANAGER_URL, mocks.alertmanager]] as const;

for (const [url, createReceiver] of PAGERS) {
  Deno.test(`a pager has an alert for each problem while it lasts: ${url}`, async () => {
    using leader = await new TestLeader(url, createReceiver).formCluster();
    const long = { ...held("x".repeat(250), HOSTILE + "語".repeat(900)), since: Date.UTC(2200, 0) };
    await leader.have([long, ...manyHeld(150)], 4);
    assert.equal(leader.receiver.shown().length, 151);
    assert.doesNotMatch(leader.receiver.shown().join(), /[<>\r]|@\w/);
    // The pipeline has moved to another node.
    await leader.have([{ ...held("p7"), nodeId: nodeId(2) }], 4);
    assert.deepEqual(leader.receiver.shown(), ["records_held: pipeline p7: records wait"]);
    await leader.time.advance(20 * MINUTE_MS);
    assert.equal(leader.receiver.shown().length, 1);
    await leader.have([]);
    assert.deepEqual([leader.receiver.shown(), leader.notifier.problems], [[], []]);
    assert.ok(leader.heartbeatCount >= 30);
  });

  Deno.test(`the alert of a node without a cluster ends when that has formed: ${url}`, async () => {
    using leader = new TestLeader(url, createReceiver);
    await leader.have([]);
    assert.match(leader.receiver.shown().join(), /^no_majority/);
    await leader.formCluster();
    await leader.have([]);
    assert.deepEqual(leader.receiver.shown(), []);
  });
}

Deno.test("the setting selects the format of a URL that is not known", async () => {
  using leader = await new TestLeader(JSON_URL, mocks.teams, "teams").formCluster();
  await leader.have([held("a")]);
  assert.match(leader.receiver.shown().join(), /pipeline a/);
});

Deno.test("a URL that only resembles a known one gets JSON", () => {
  const urls = [
    "https://hooks.slack.com/triggers/T0/1/x",
    "https://ntfy.sh/topic?tpl=yes&m={{.text}}",
    "https://events.pagerduty.com/integration/x/enqueue",
    "https://example.com/discord.com/api/webhooks/1/x",
    "https://example.com/a.logic.azure.com/",
    "https://example.com/hooks/deploy",
  ];
  for (const url of urls) assert.equal(findFormatName(new URL(url)), "json", url);
});

Deno.test("JSON that is too large for its receiver arrives as text", async () => {
  const receiver = receiverWith((body) => body.length > 32_768 ? 413 : 200);
  using leader = await new TestLeader(JSON_URL, receiver).formCluster();
  await leader.have(manyHeld(300));
  await leader.have([...manyHeld(300), held("later")]);
  const [first, second] = leader.receiver.shown().map((it) => JSON.parse(it));
  assert.deepEqual(Object.keys(first), ["text"]);
  assert.match(first.text, /300 problems started[^]*and 297 more/);
  assert.equal(second.problems[0].pipeline, "later");
  assert.deepEqual([leader.notifier.problems, leader.heartbeatCount >= 4], [[], true]);
});

Deno.test("a refused message stops neither later ones nor the heartbeat, and is tried again", async () => {
  let status = 400;
  using leader = await new TestLeader(JSON_URL, receiverWith(() => status)).formCluster();
  const announced = (): string[] =>
    leader.receiver.shown().flatMap((it) => (JSON.parse(it) as AlertMessage).problems)
      .map(({ state, pipeline }) => `${state} ${pipeline}`);
  await leader.have([held("lasting"), held("brief")], 5);
  assert.match(leader.notifier.problems[0]?.text ?? "", /refused a message with status 400/);
  assert.ok(leader.heartbeatCount >= 5);
  status = 200;
  await leader.have([held("lasting"), held("later")]);
  assert.deepEqual(announced(), ["started later"]);
  await leader.time.advance(10 * MINUTE_MS);
  assert.deepEqual(announced(), ["started later", "started lasting"]);
  assert.deepEqual(leader.notifier.problems, []);
});

for (const failure of [403, 404, 429, 503]) {
  Deno.test(`status ${failure} stops the heartbeat until the message has arrived`, async () => {
    let status = failure;
    using leader = await new TestLeader(JSON_URL, receiverWith(() => status)).formCluster();
    await leader.have([held("a")]);
    const { heartbeatCount } = leader;
    await leader.have([], 5);
    assert.equal(leader.heartbeatCount, heartbeatCount);
    status = 200;
    await leader.have([]);
    assert.match(leader.receiver.shown().join(), /"started"[^]*"ended"/);
    assert.ok(leader.heartbeatCount > heartbeatCount);
  });
}
