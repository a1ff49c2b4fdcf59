export const PROBLEM_LIMITS = {
  /** Default of `alerts.after`. */
  afterMs: 60_000,
  /** A problem that consists of single events ends after this many times `alerts.after` without one. */
  quietFactor: 2,
  /** Stored losses per pipeline. Further ones are listed while their node runs. */
  keptLosses: 100,
  /** Advice with one code that a table shows. */
  shownAdvice: 10,
} as const;

export const ALERT_LIMITS = {
  /** Checks per `alerts.after`, within the following bounds. */
  checksPerAfter: 12,
  checkMs: { min: 100, max: 5_000 },
  /** More pipelines are checked less often. */
  checkMsPerPipeline: 10,
  requestMs: 10_000,
  /** Time that a starting node gets to find its leader, before `alerts.after` counts. */
  startMs: 5_000,
  /** Pauses between the attempts of a job. */
  jobRetryMs: [1_000, 4_000],
  /** Time that a stage needs on its new node to find that a system hangs. */
  rediscoveryMs: 180_000,
  /** Time that the alert of refused webhooks waits for an accepted one. */
  nextPostMs: 3_600_000,
  /** The end of a problem that keeps returning waits at most this many times `alerts.after`. */
  holdFactor: 60,
  /** Problems that are announced and have not ended. */
  open: 10_000,
  perCommand: 200,
  /** Problems in the JSON of one message. */
  perMessage: 1_000,
  /** Characters of the text of one problem. */
  textLength: 500,
  chatLinesPerCode: 3,
  /** Slack splits a message at 4,000 characters, and ntfy makes an attachment of 4,096 bytes. */
  chatBytes: 3_500,
  discordBytes: 2_000,
  /** Each line is an element of the card, and Teams takes 28 KB. */
  cardLines: 60,
  /** Requests per half of `alerts.after`. PagerDuty takes about 120 per minute. */
  requestsPerRound: 50,
  /** The start of a problem that was refused is sent again after this many times `alerts.after`. */
  refusedFactor: 10,
  /** Alertmanager gets open alerts again at this interval, and ends them after `expiryMs` without that. */
  resendMs: 60_000,
  expiryMs: 300_000,
} as const;
