import { ALERT_LIMITS, groupProblems } from "../../base/mod.ts";
import type { Config } from "../../base/config/mod.ts";
import { ALERT_FORMATS, type AlertFormat, findFormatName } from "./alert_formats.ts";
import type { Announcement } from "./alert_message.ts";
import { type CallContext, type CallFailure, callReceiver } from "./call_receiver.ts";

export type ReceiverSettings = Pick<Config["alerts"], "format" | "routingKey"> & {
  readonly url: string;
};

export type SendFailure = CallFailure & {
  /** Whether the receiver works, and does not take this message. */
  readonly isRefusal: boolean;
};

const REFUSALS: ReadonlySet<number | undefined> = new Set([400, 413, 422]);

/** Sends announcements to `alerts.url`, in the format that it accepts. */
export class AlertReceiver {
  readonly format: AlertFormat;
  readonly #url: string;
  readonly #routingKey: string;

  constructor(settings: ReceiverSettings, private readonly context: CallContext) {
    const url = new URL(settings.url);
    this.format = ALERT_FORMATS[settings.format ?? findFormatName(url)];
    this.format.adaptUrl?.(url);
    this.#url = url.href;
    this.#routingKey = settings.routingKey;
  }

  /** Returns the requests of one round, the worst problems first. The others wait for the next round. */
  split(announcement: Announcement): Announcement[] {
    const { started, ended } = announcement;
    const { perRequest = started.length + ended.length } = this.format;
    const problems = [...groupProblems(started).flat(), ...ended];
    const parts: Announcement[] = [];
    for (let at = 0; at < problems.length; at += perRequest) {
      const some = problems.slice(at, at + perRequest);
      const startCount = Math.max(0, started.length - at);
      parts.push({
        ...announcement,
        started: some.slice(0, startCount),
        ended: some.slice(startCount),
      });
    }
    return parts.slice(0, ALERT_LIMITS.requestsPerRound);
  }

  /** Sends one part of `split`. While the receiver refuses it, a shorter body follows. */
  async send(part: Announcement): Promise<SendFailure | undefined> {
    let failure: CallFailure | undefined;
    for (const body of this.format.bodies(part, this.#routingKey)) {
      failure = await callReceiver(this.#url, body, this.context);
      // A firewall refuses a text with 403, which can also mean that the URL is revoked.
      if (!REFUSALS.has(failure?.status) && failure?.status !== 403) break;
    }
    return failure && { ...failure, isRefusal: REFUSALS.has(failure.status) };
  }
}
