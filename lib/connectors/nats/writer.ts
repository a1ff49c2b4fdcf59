import type { RecordList } from "../../model/record/mod.ts";
import { inSlices } from "../../steps/in_slices.ts";
import { findTargets } from "../../steps/options/template.ts";
import { Answers } from "../../steps/servers/answers.ts";
import type { ServerLink } from "../../steps/servers/server_link.ts";
import type { SinkContext, Step, StepResult } from "../../steps/step.ts";
import { type Client, linkTo } from "./client.ts";
import { Headers } from "./headers.ts";
import type { SinkOptions } from "./options.ts";
import { Publication } from "./publication.ts";
import { valueRuleOf } from "./subjects.ts";

export class NatsSink implements Step {
  readonly #link: ServerLink<Client>;

  constructor(
    private readonly options: SinkOptions,
    private readonly context: SinkContext<"identifiesRequests">,
  ) {
    this.#link = linkTo(options, context);
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { options: { subject }, context } = this;
    const rule = valueRuleOf(this.options);
    const targets = await inSlices(context, findTargets(records, subject, rule, context));
    const answers = new Answers(targets, subject);
    const scope = context.requestScope?.() ?? context.pipelineId;
    const headers = new Headers(scope, this.options.headers);
    const writing = this.#link.call(
      signal,
      (client, signal) => new Publication(client, answers, context).run(records, headers, signal),
    ).catch((error) => {
      if (headers.hasTwins) answers.results.fill(undefined);
      throw error;
    });
    return await answers.settle(writing, context.status);
  }

  probe(signal: AbortSignal): Promise<void> {
    return this.#link.call(signal, ({ connection }) => connection.flush());
  }

  close(): Promise<void> {
    return this.#link.close();
  }
}
