import { systemClock } from "../../lib/base/system.ts";
import { openSource } from "../../lib/engine/catalog/open_step.ts";
import { testContext } from "../../lib/steps/fixtures_test.ts";
import { StageNotices } from "../../lib/steps/stage_notices.ts";
import type { Progress, Push, ResumePoint, SourceKind } from "../../lib/steps/step.ts";

/** A source that is started again and again, with the positions that a node would keep. */
export class StoppingSource {
  readonly #points = new Map<number, ResumePoint>();
  /** Called while each push waits. */
  onPush: () => Promise<void> = () => Promise.resolve();

  constructor(
    private readonly kind: SourceKind,
    public options: unknown,
    private readonly context: Parameters<typeof testContext>[0] = {},
  ) {}

  /** Reads to the end, or until `room` pushes of each partition are accepted. Returns the reports of vanished input. */
  async run(room = Infinity): Promise<string[]> {
    const reports: string[] = [];
    const status = new StageNotices(systemClock, {
      store(_key, message) {
        reports.push(message);
        return Promise.resolve();
      },
    });
    const points = this.#points;
    const positions = () => new Map(points.entries().map(([number, it]) => [number, it.position]));
    const source = openSource(
      this.kind,
      this.options,
      testContext({ ...this.context, status, positions }),
    );
    for (const number of await source.partitions(new AbortController().signal)) {
      const abort = new AbortController();
      let pushCount = 0;
      const push: Push = async (records) => {
        if (pushCount++ === room) abort.abort();
        abort.signal.throwIfAborted();
        await this.onPush();
        points.set(number, records.at(-1)!);
      };
      const progress: Progress = {
        usedUpTo: 0n,
        rebase: () => {},
        committed: () => ({ offset: 0n, position: undefined }),
        mark: (position) =>
          points.set(number, { sequence: points.get(number)?.sequence ?? 0n, position }),
      };
      const from = points.get(number);
      await source.run({ partition: number, from, push, signal: abort.signal, progress });
    }
    return reports;
  }
}
