/** The bodies that receivers accept. */
import { Buffer } from "node:buffer";
import { ALERT_LIMITS, type Millis } from "../../base/mod.ts";
import { type AlertFormatName, PAGERDUTY_URL } from "../../base/config/mod.ts";
import {
  type Announcement,
  createAlertMessage,
  formatChatText,
  formatDetails,
  formatTitle,
} from "./alert_message.ts";
import type { AlertBody } from "./call_receiver.ts";
import { alertmanagerBodies, pagerDutyBodies } from "./incident_bodies.ts";

export type AlertFormat = {
  /** Selects the format by the host, path and query of a URL. */
  readonly url?: RegExp;
  /** Returns the full body, and then the shorter ones that follow a refusal. */
  readonly bodies: (announcement: Announcement, routingKey: string) => readonly AlertBody[];
  /** Problems per request, for a receiver that keeps an alert for each. A chat gets one summary. */
  readonly perRequest?: number;
  /** Interval at which the receiver needs the open alerts again. */
  readonly resendMs?: Millis;
  readonly adaptUrl?: (url: URL) => void;
};

export const ALERT_FORMATS: Readonly<Record<AlertFormatName, AlertFormat>> = {
  json: { bodies: (it) => [createAlertMessage(it), ...textBodies(it)] },
  slack: { url: /^hooks\.slack(-gov)?\.com\/services\//, bodies: textBodies },
  mattermost: { url: /\/hooks\/[a-z\d]{26}$/, bodies: textBodies },
  google_chat: { url: /^chat\.googleapis\.com\//, bodies: textBodies },
  discord: {
    url: /^(\w+\.)?discord(app)?\.com\/api\/(v\d+\/)?webhooks\//,
    bodies: discordBodies,
    adaptUrl: adaptDiscordUrl,
  },
  teams: {
    url: /^[^/]+\.(api\.powerplatform\.com|logic\.azure\.(com|us)|webhook\.office\.com)\//,
    bodies: teamsBodies,
  },
  // A template reads the fields of the JSON.
  ntfy: { url: /^ntfy\.(?!.*[?&](tpl|template|x-template)=)/, bodies: ntfyBodies },
  pagerduty: { url: PAGERDUTY_URL, bodies: pagerDutyBodies, perRequest: 1 },
  alertmanager: {
    url: /\/api\/v2\/alerts\/?(\?|$)/,
    bodies: alertmanagerBodies,
    perRequest: ALERT_LIMITS.perMessage,
    resendMs: ALERT_LIMITS.resendMs,
  },
};

export function findFormatName({ hostname, pathname, search }: URL): AlertFormatName {
  const names = Object.keys(ALERT_FORMATS) as AlertFormatName[];
  return names.find((it) => ALERT_FORMATS[it].url?.test(hostname + pathname + search)) ?? "json";
}

function textBodies(announcement: Announcement): AlertBody[] {
  return [{ text: formatChatText(announcement) }, { text: formatTitle(announcement) }];
}

function discordBodies(announcement: Announcement): AlertBody[] {
  return [formatChatText(announcement, ALERT_LIMITS.discordBytes), formatTitle(announcement)]
    .map((content) => ({ content, allowed_mentions: { parse: [] } }));
}

/** Without `wait`, Discord also confirms a message that it does not save. */
function adaptDiscordUrl(url: URL): void {
  url.pathname = url.pathname.replace(/\/slack\/?$/, "");
  url.searchParams.set("wait", "true");
}

/** The title is in the body, since a header would override the `title` of the URL. */
function ntfyBodies(announcement: Announcement): AlertBody[] {
  const title = formatTitle(announcement);
  const maxBytes = ALERT_LIMITS.chatBytes - Buffer.byteLength(`${title}\n`);
  return [`${title}\n${formatDetails(announcement, maxBytes)}`, title];
}

function teamsBodies(announcement: Announcement): AlertBody[] {
  const { chatBytes, cardLines } = ALERT_LIMITS;
  const title = {
    type: "TextBlock",
    text: formatTitle(announcement),
    weight: "Bolder",
    wrap: true,
  };
  const all = formatDetails(announcement, chatBytes).split("\n");
  const lines = all.length > cardLines ? [...all.slice(0, cardLines - 1), "…"] : all;
  // A TextBlock would read the lines as Markdown.
  const details = lines.map((text) => ({
    type: "RichTextBlock",
    spacing: "None",
    inlines: [{ type: "TextRun", text, fontType: "Monospace" }],
  }));
  return [[title, ...details], [title]].map((body) => ({
    type: "message",
    attachments: [{
      contentType: "application/vnd.microsoft.card.adaptive",
      contentUrl: null,
      content: {
        $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
        type: "AdaptiveCard",
        version: "1.2",
        body,
        msteams: { width: "Full" },
      },
    }],
  }));
}
