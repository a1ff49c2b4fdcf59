/** Numbered posts, each tried once, and the check of what has arrived. */
import assert from "node:assert/strict";
import { sleep, until } from "../../support/until.ts";
import { PIPELINES } from "./cluster.ts";
import { type Answer, type Endpoint, type Outcome, Poster } from "./post.ts";
import type { Warehouse } from "./warehouse.ts";

/** A new connection costs a TLS handshake, and all nodes share the cores of one machine. */
const PAUSE_MS = { keptAlive: 100, new: 300 } as const;

/** Each sender needs so many accepted posts before and after a disturbance. */
const WARM_POSTS = 5;

type Connections = keyof typeof PAUSE_MS;
type Post = Answer & { readonly id: number; readonly sender: string; readonly time: string };

export type TrafficOptions = {
  /** The pipelines are spread over these. */
  readonly endpoints: readonly Endpoint[];
  readonly warehouse: Warehouse;
  /** The outcomes that a post may have besides 200. */
  readonly refusals: readonly Outcome[];
};

let nextId = 1;

/** Posts to all pipelines before, during and after `disturb`, and checks the result. */
export async function withTraffic(
  options: TrafficOptions,
  disturb: () => Promise<unknown>,
): Promise<void> {
  await assertDelivered(await sendDuring(options.endpoints, disturb), options);
}

/** Lets accepted records wait in the cluster during `disturb`, and checks that they arrive afterwards. */
export async function withBacklog(
  options: TrafficOptions,
  disturb: () => Promise<unknown>,
): Promise<void> {
  options.warehouse.isRefusing = true;
  const posts = await sendDuring(options.endpoints, () => Promise.resolve());
  await disturb();
  options.warehouse.isRefusing = false;
  posts.push(...await sendDuring(options.endpoints, () => Promise.resolve()));
  await assertDelivered(posts, options);
}

async function sendDuring(
  endpoints: readonly Endpoint[],
  disturb: () => Promise<unknown>,
): Promise<Post[]> {
  const posts: Post[] = [];
  let isSending = true;
  const send = async (pipeline: string, endpoint: Endpoint, kind: Connections): Promise<void> => {
    using poster = new Poster(endpoint, kind === "keptAlive");
    const sender = `${pipeline} ${kind} ${endpoint.origin}`;
    while (isSending) {
      const id = nextId++;
      const answer = await poster.post(`/push/${pipeline}`, JSON.stringify({ id }));
      posts.push({ ...answer, id, sender, time: new Date().toISOString() });
      await sleep(PAUSE_MS[kind]);
    }
  };
  const senders = PIPELINES.flatMap((pipeline, index) => {
    const endpoint = endpoints[index % endpoints.length]!;
    return [send(pipeline, endpoint, "keptAlive"), send(pipeline, endpoint, "new")];
  });
  try {
    await untilAccepted(posts, senders.length);
    await disturb();
    await untilAccepted(posts, senders.length);
  } finally {
    isSending = false;
    await Promise.all(senders);
  }
  return posts;
}

async function untilAccepted(posts: readonly Post[], senderCount: number): Promise<void> {
  const from = posts.length;
  await until("the posts of all senders are accepted", () => {
    const bySender = Map.groupBy(posts.slice(from).filter(isAccepted), ({ sender }) => sender);
    const warm = [...bySender.values()].filter(({ length }) => length >= WARM_POSTS);
    return warm.length === senderCount || undefined;
  }, { everyMs: 200, state: () => summarize(posts.slice(from)) });
}

/** Each pipeline delivers in order, so a repeat would arrive before the last posts do. */
async function assertDelivered(
  posts: readonly Post[],
  { warehouse: { arrivals }, refusals }: TrafficOptions,
): Promise<void> {
  console.log(summarize(posts));
  assert.ok(posts.some(({ isReused }) => isReused), "no connection was kept alive");
  const missing = (): Post[] => posts.filter((post) => isAccepted(post) && !arrivals.has(post.id));
  await until("every accepted post arrives", () => missing().length === 0 || undefined, {
    everyMs: 200,
    progress: () => arrivals.size,
    state: () => `${missing().length} are missing: ${JSON.stringify(missing().slice(0, 10))}`,
  });
  const refused = posts.filter((post) => !isAccepted(post));
  const errors = {
    repeatedIds: [...arrivals].filter(([, count]) => count > 1).map(([id]) => id),
    otherOutcomes: refused.filter(({ outcome }) => !refusals.includes(outcome)),
    refusedButDelivered: refused.filter(({ id, text }) =>
      arrivals.has(id) && !/unknown/.test(text)
    ),
  };
  for (const [kind, found] of Object.entries(errors)) {
    const examples = found.slice(0, 20).map((it) => JSON.stringify(it)).join("\n");
    assert.ok(found.length === 0, `${kind}: ${found.length}\n${examples}`);
  }
}

function isAccepted({ outcome }: Answer): boolean {
  return outcome === "200";
}

/** Returns a line per kind of answer, with its count. */
export function summarize(answers: readonly Answer[]): string {
  const kinds = Map.groupBy(
    answers,
    (it) => `${it.outcome} ${it.text.trim().replace(/\d+/g, "N")}`,
  );
  return Array.from(kinds, ([kind, { length }]) => `${length} x ${kind}`).join("\n");
}

/** Posts a record without an id to each pipeline. It becomes a dead letter once the next record arrives. */
export async function postBadRecords({ endpoints: [endpoint] }: TrafficOptions): Promise<void> {
  using poster = new Poster(endpoint!, true);
  for (const pipeline of PIPELINES) {
    const { outcome, text } = await poster.post(`/push/${pipeline}`, "{}");
    assert.equal(outcome, "200", text);
  }
}
