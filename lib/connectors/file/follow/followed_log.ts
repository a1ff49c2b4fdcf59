import { reportReadAgain } from "../../../steps/read_again.ts";
import type { SourceContext } from "../../../steps/step.ts";
import { READ_AGAIN } from "../repair.ts";
import {
  type Input,
  type LogSettings,
  type LogState,
  type Need,
  type Report,
  step,
} from "./core/mod.ts";
import type { LogIdentity } from "./log_position.ts";
import type { KnownLog, LogSet } from "./log_set.ts";

export type FollowedLogOptions = {
  readonly settings: LogSettings;
  readonly identity: LogIdentity;
  readonly known: KnownLog;
  readonly logs: LogSet;
  readonly context: SourceContext;
};

/** The state of a log, which its watcher and its pusher both advance. */
export class FollowedLog {
  readonly settings: LogSettings;
  readonly identity: LogIdentity;
  /** Resolves when all notices so far are stored. */
  reported: Promise<void> = Promise.resolve();
  #state: LogState;

  constructor(state: LogState, private readonly options: FollowedLogOptions) {
    this.settings = options.settings;
    this.identity = options.identity;
    this.#state = state;
    options.logs.update(options.known, { identity: this.identity, state });
  }

  get state(): LogState {
    return this.#state;
  }

  step(input: Input): Need | undefined {
    const { logs, known, context: { clock } } = this.options;
    const { state, reports, need } = step(this.settings, this.#state, input, clock.monotonic());
    this.#state = state;
    logs.update(known, { identity: this.identity, state });
    for (const report of reports) {
      this.reported = this.reported.then(() => this.#report(report));
      // The pusher gets a failure, before its next position.
      this.reported.catch(() => {});
    }
    return need;
  }

  #report(report: Report): Promise<void> | void {
    const { known: { partition }, context: { status, mode, sinkKey } } = this.options;
    switch (report.kind) {
      case "notice":
        return status.report({ ...report, kind: "vanished", key: `${partition} ${report.key}` });
      case "warning":
        return status.report({ ...report, isEvent: true });
      case "read_again": {
        const hasKey = mode.job && Boolean(sinkKey?.().length);
        const decision = { input: this.settings.name, reason: READ_AGAIN.changed, hasKey };
        return reportReadAgain(status, partition, decision);
      }
    }
  }
}
