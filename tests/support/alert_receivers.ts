// Mocks of the receivers of alerts. Each refuses what its documentation refuses, and keeps what a person would see.

import { Buffer } from "node:buffer";
import * as z from "zod";
import type { Clock } from "../../lib/base/mod.ts";

export const ROUTING_KEY = "0123456789abcdef0123456789abcdef";

export type Post = { readonly url: URL; readonly type: string; readonly body: string };

export type MockReceiver = {
  /** Returns the status. */
  answer(post: Post): number;
  /** The messages of a chat, or the open alerts of a pager. */
  shown(): readonly string[];
};

function parse<T>(schema: z.ZodType<T>, { type, body }: Post, maxBytes: number): T | undefined {
  if (type !== "application/json" || Buffer.byteLength(body) > maxBytes) return undefined;
  return schema.safeParse(JSON.parse(body)).data;
}

/** `read` returns undefined for a message that is not shown. */
function chat(read: (post: Post) => string | undefined, ok = 200, refusal = 400): MockReceiver {
  const messages: string[] = [];
  return {
    answer(post) {
      const text = read(post);
      if (text === undefined) return refusal;
      messages.push(text);
      return ok;
    },
    shown: () => messages,
  };
}

const text = (max: number) => z.string().min(1).max(max);

/** Slack splits a longer text, which breaks its code block. */
export function slack(): MockReceiver {
  return chat((post) => parse(z.object({ text: text(4_000) }), post, Infinity)?.text);
}

export function mattermost(): MockReceiver {
  return chat((post) => parse(z.object({ text: text(16_383) }), post, 300_000)?.text);
}

export function googleChat(): MockReceiver {
  return chat((post) => parse(z.strictObject({ text: text(4_096) }), post, 32_000)?.text);
}

const DISCORD = z.object({
  content: text(2_000),
  allowed_mentions: z.object({ parse: z.tuple([]) }),
});

export function discord(): MockReceiver {
  return chat((post) => {
    const isConfirmed = post.url.searchParams.get("wait") === "true";
    if (!isConfirmed || post.url.pathname.endsWith("/slack")) return undefined;
    return parse(DISCORD, post, Infinity)?.content;
  });
}

const CARD = z.object({
  type: z.literal("AdaptiveCard"),
  version: z.enum(["1.2", "1.3", "1.4"]),
  body: z.array(z.union([
    z.object({ type: z.literal("TextBlock"), text: z.string() }),
    z.object({
      type: z.literal("RichTextBlock"),
      inlines: z.tuple([z.object({ type: z.literal("TextRun"), text: z.string() })]),
    }),
  ])),
});

const TEAMS = z.object({
  type: z.literal("message"),
  attachments: z.tuple([z.object({
    contentType: z.literal("application/vnd.microsoft.card.adaptive"),
    contentUrl: z.null(),
    content: CARD,
  })]),
});

/** A workflow answers 202 before it reads the message. */
export function teams(): MockReceiver {
  const read = (post: Post): string | undefined =>
    parse(TEAMS, post, 28_000)?.attachments[0].content.body
      .map((it) => "text" in it ? it.text : it.inlines[0].text).join("\n");
  return chat(read, 202, 202);
}

/** A longer message becomes an attachment, and JSON is shown as it is. */
export function ntfy(): MockReceiver {
  return chat(({ body }) => Buffer.byteLength(body) < 4_096 ? body : undefined);
}

const EVENT = { routing_key: z.literal(ROUTING_KEY), dedup_key: text(255) };
const PAGERDUTY = z.union([
  z.object({ ...EVENT, event_action: z.literal("resolve") }),
  z.object({
    ...EVENT,
    event_action: z.literal("trigger"),
    payload: z.object({
      summary: text(1_024),
      source: z.string().min(1),
      severity: z.enum(["critical", "error", "warning", "info"]),
      timestamp: z.iso.datetime().optional(),
    }),
  }),
]);

export function pagerDuty(clock: Clock): MockReceiver {
  const open = new Map<string, string>();
  const times: number[] = [];
  return {
    answer(post) {
      if (times.filter((at) => at > clock.wall() - 60_000).length >= 120) return 429;
      times.push(clock.wall());
      const event = parse(PAGERDUTY, post, 512_000);
      if (event === undefined) return 400;
      if (event.event_action === "resolve") open.delete(event.dedup_key);
      else open.set(event.dedup_key, open.get(event.dedup_key) ?? event.payload.summary);
      return 202;
    },
    shown: () => [...open.values()],
  };
}

const LABELS = z.record(z.string().regex(/^[a-zA-Z_]\w*$/), z.string());
const ALERTS = z.array(
  z.object({
    labels: LABELS.refine((it) => "alertname" in it),
    annotations: LABELS.optional(),
    startsAt: z.iso.datetime(),
    endsAt: z.iso.datetime(),
  }).refine(({ startsAt, endsAt }) => startsAt <= endsAt),
);

export function alertmanager(clock: Clock): MockReceiver {
  const known = new Map<string, z.output<typeof ALERTS>[number]>();
  return {
    answer(post) {
      const alerts = parse(ALERTS, post, Infinity);
      for (const it of alerts ?? []) known.set(`${Object.entries(it.labels).sort()}`, it);
      return alerts === undefined ? 400 : 200;
    },
    shown: () =>
      [...known.values()].filter(({ endsAt }) => Date.parse(endsAt) > clock.wall())
        .map(({ annotations }) => annotations?.["summary"] ?? ""),
  };
}
