/** The bodies for receivers that keep an alert per problem. They pass its text on to chats, so it is inert. */
import { hash } from "node:crypto";
import {
  ALERT_LIMITS,
  formatProblem,
  type Millis,
  type Problem,
  remedyOf,
} from "../../base/mod.ts";
import { alertIdOf } from "../../cluster/state/mod.ts";
import {
  type AlertSender,
  type Announcement,
  shortenToBytes,
  toInertText,
} from "./alert_message.ts";
import type { AlertBody } from "./call_receiver.ts";

/** The limit of PagerDuty. */
const SUMMARY_BYTES = 1_024;

/** The announcement has one problem. */
export function pagerDutyBodies(announcement: Announcement, routingKey: string): AlertBody[] {
  const { sender, started: [start], ended: [end] } = announcement;
  const problem = (start ?? end) as Problem;
  const identity = "job" in sender
    ? [sender.job, sender.host]
    : [sender.cluster, alertIdOf(problem)];
  const event = {
    routing_key: routingKey,
    event_action: start === undefined ? "resolve" : "trigger",
    dedup_key: `conveyor-${hash("sha256", JSON.stringify(identity))}`,
  };
  if (start === undefined) return [event];
  const required = {
    summary: `Conveyor: ${start.code}`,
    source: "job" in sender ? sender.host : `conveyor-${sender.cluster || "unformed"}`,
    severity: severityOf(start),
  };
  const payload = {
    ...required,
    summary: summaryOf(sender, start),
    class: start.code,
    ...start.pipelineId !== undefined && { component: toInertText(start.pipelineId) },
    ...start.since !== undefined && { timestamp: formatTime(start.since) },
    custom_details: { effect: start.effect, remedy: toInertText(remedyOf([start])) },
  };
  return [{ ...event, payload }, { ...event, payload: required }];
}

export function alertmanagerBodies({ sender, started, ended, wall }: Announcement): AlertBody[] {
  const toAlert = (problem: Problem, endsAt: Millis) => ({
    labels: labelsOf(sender, problem),
    annotations: {
      summary: summaryOf(sender, problem),
      description: toInertText(remedyOf([problem])),
    },
    // An end before the start is refused, and the start can come from the clock of another node.
    startsAt: formatTime(Math.min(problem.since ?? wall, wall)),
    endsAt: formatTime(endsAt),
  });
  const alerts = [
    ...started.map((it) => toAlert(it, wall + ALERT_LIMITS.expiryMs)),
    ...ended.map((it) => toAlert(it, wall)),
  ];
  return [alerts, alerts.map(({ annotations: _, ...alert }) => alert)];
}

/** The labels identify the alert, so a problem of a pipeline has none for its node. */
function labelsOf(sender: AlertSender, problem: Problem): Record<string, string> {
  const { code, effect, pipelineId, stageId, nodeId } = problem;
  const labels = {
    alertname: "ConveyorProblem",
    ..."job" in sender ? { job: sender.job, host: sender.host } : { cluster_id: sender.cluster },
    code,
    effect,
    severity: severityOf(problem),
    pipeline: pipelineId,
    stage: stageId,
    node: pipelineId === undefined ? nodeId?.toString() : undefined,
  };
  return Object.fromEntries(
    Object.entries(labels).filter((entry): entry is [string, string] => Boolean(entry[1])),
  );
}

function summaryOf(sender: AlertSender, problem: Problem): string {
  const subject = "job" in sender ? `${sender.job}: ` : "";
  const text = `${problem.code}: ${subject}${formatProblem(problem)}`;
  return shortenToBytes(toInertText(text), SUMMARY_BYTES);
}

function severityOf({ effect }: Problem): string {
  return effect === "loss" ? "critical" : "error";
}

function formatTime(wall: Millis): string {
  return new Date(wall).toISOString();
}
