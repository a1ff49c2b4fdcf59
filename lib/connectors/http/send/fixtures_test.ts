import { openStep } from "../../../engine/catalog/mod.ts";
import { RecordList, type StepRecord } from "../../../model/record/mod.ts";
import { testContext } from "../../../steps/fixtures_test.ts";
import { StageNotices } from "../../../steps/stage_notices.ts";
import { type FullContext, type StepResult, StepUnavailableError } from "../../../steps/step.ts";
import { HTTP_SINK } from "../sink.ts";

export type TestSink = AsyncDisposable & {
  readonly bodies: string[];
  readonly notices: StageNotices;
  /** For each record `done`, `waits`, or its error without the address. */
  send(records: readonly StepRecord[]): Promise<string[]>;
};

/** A sink, and the service behind it. `options` gets the origin of the service. */
export function openSink(
  options: (origin: string) => object,
  respond: (body: string, request: Request) => Response | Promise<Response>,
  given: Partial<Omit<FullContext, "env">> = {},
): TestSink {
  const bodies: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const body = await request.text();
    bodies.push(body);
    return await respond(body, request);
  });
  const url = `http://127.0.0.1:${server.addr.port}`;
  const context = testContext(given);
  const sink = openStep(HTTP_SINK, { url, ...options(url) }, context);
  return {
    bodies,
    notices: context.status as StageNotices,
    async send(records) {
      const results = await sink.call(RecordList.of(records), new AbortController().signal)
        .catch((error: unknown) => {
          if (!(error instanceof StepUnavailableError)) throw error;
          return error.results;
        });
      return records.map((_, i) => describe(results[i]));
    },
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}

function describe(result: StepResult | undefined): string {
  if (result?.kind !== "failed") return result?.kind ?? "waits";
  if (result.isUnsent) return "waits";
  return (result.isRetryable ? "retry: " : "") + result.error.replace(/^\S+ responded with /, "");
}
