/** `lib/engine/alerts/alert_formats.ts` has a row for each. */
export const ALERT_FORMAT_NAMES = [
  "json",
  "slack",
  "mattermost",
  "google_chat",
  "discord",
  "teams",
  "ntfy",
  "pagerduty",
  "alertmanager",
] as const;

export type AlertFormatName = typeof ALERT_FORMAT_NAMES[number];

/** Matches the host and the path. */
export const PAGERDUTY_URL = /^events\.(eu\.)?pagerduty\.com\/v2\/enqueue/;

type AlertSettings = Readonly<Record<"url" | "format" | "routing_key", string>>;

export function lacksRoutingKey({ url, format, routing_key: key }: AlertSettings): boolean {
  const parsed = URL.parse(url);
  if (parsed === null || key !== "") return false;
  if (format !== "auto") return format === "pagerduty";
  return PAGERDUTY_URL.test(parsed.hostname + parsed.pathname);
}
