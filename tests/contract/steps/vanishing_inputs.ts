/** The inputs of the sources that read no database, and how each loses records. */
import { Buffer } from "node:buffer";
import { Admin, Producer } from "@platformatic/kafka";
import { MockS3 } from "../../support/s3/mock.ts";
import { TestNats } from "../../support/servers/nats.ts";
import { TestRedis } from "../../support/servers/redis.ts";
import { createTopic } from "../../support/shared_servers.ts";
import type { VanishingInput } from "./losses.ts";

type OpenInput = (
  stack: AsyncDisposableStack,
  folder: string,
) => VanishingInput | Promise<VanishingInput>;

export const VANISHING_INPUTS: Readonly<Record<string, OpenInput>> = {
  file(_, folder) {
    const path = `${folder}/in.jsonl`;
    return {
      options: { path, follow: true },
      add: (id) => Deno.writeTextFile(path, `{"id":${id}}\n`, { append: true }),
      vanish: () => Deno.remove(path),
      report: { kind: "notice", text: /in\.jsonl .* after line 3 is missing/ },
    };
  },

  poll(stack) {
    const ids: number[] = [];
    const server = stack.use(
      Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ url }) => {
        const from = Number(new URL(url).searchParams.get("from"));
        return Response.json(ids.filter((id) => id >= from).map((id) => ({ id })));
      }),
    );
    const url = `http://127.0.0.1:${server.addr.port}/?from=\${since}`;
    return {
      options: { url, since: { field: "id", start: 0 }, interval: "20ms" },
      add: (id) => void ids.push(id),
      vanish: () => void ids.splice(0),
      report: { kind: "none" },
    };
  },

  s3(stack) {
    const s3 = stack.use(new MockS3());
    return {
      options: { ...s3.options, follow: true, interval: "20ms" },
      add: (id) => s3.put(`${id}.jsonl`, `{"id":${id}}\n`),
      // An object leaves a trace only if it is removed between the listing and its read.
      vanish() {
        s3.intercept = ({ url }) => void s3.objects.delete(/\/([34]\.jsonl)/.exec(url)?.[1] ?? "");
      },
      report: { kind: "notice", text: /3\.jsonl .* before it was read\n.*4\.jsonl/ },
    };
  },

  async nats(stack) {
    const nats = stack.use(await TestNats.start());
    const stream = await nats.createStream();
    return {
      options: { url: nats.url, stream },
      add: (id) => nats.add(stream, [`{"id":${id}}`]),
      vanish: () => nats.manager.streams.purge(stream),
      report: { kind: "notice", text: /^2 messages .* deleted before they were read/ },
    };
  },

  async redis(stack) {
    const redis = stack.use(await TestRedis.start());
    return {
      options: { url: redis.url, stream: "s", field: "data" },
      add: (id) => redis.add("s", [`{"id":${id}}`]),
      vanish: () => redis.run("XTRIM", "s", "MAXLEN", "0"),
      report: { kind: "notice", text: /^2 entries .* deleted before they were read/ },
    };
  },

  async kafka(stack) {
    const { broker, name: topic } = stack.use(await createTopic());
    const client = { clientId: "test", bootstrapBrokers: [broker] };
    const admin = stack.adopt(new Admin(client), (it) => it.close());
    const producer = stack.adopt(new Producer(client), (it) => it.close());
    const partitions = [{ partition: 0, offset: -1n }];
    return {
      options: { brokers: [broker], topic },
      add: (id) => producer.send({ messages: [{ topic, value: Buffer.from(`{"id":${id}}`) }] }),
      vanish: () => admin.deleteRecords({ topics: [{ name: topic, partitions }] }),
      report: { kind: "notice", text: /^up to 2 messages .* deleted before they were read/ },
    };
  },
};
