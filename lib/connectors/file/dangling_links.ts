/** The links that match a pattern, but whose target does not exist. In a container, that usually means a missing mount. */
import { dirname } from "../../base/paths/mod.ts";
import { destinationOf } from "../../formats/files/real_path.ts";
import { PermanentError, type StepContext } from "../../steps/step.ts";

/** Docker has a folder for each container, so the mount is the one above. */
const DOCKER_LOG = /\/[\da-f]{64}\/[\da-f]{64}-json\.log$/;

export class DanglingLinks {
  #links: readonly string[] = [];

  constructor(private readonly context: StepContext) {}

  /** The folder of a link does not change when its target appears. */
  async hasNewTarget(): Promise<boolean> {
    for (const link of this.#links) if (await exists(link)) return true;
    return false;
  }

  /**
   * `links` lead to no file. A target that steps may not read blocks the stage, since it can never arrive. Any other
   * can be that of a removed container, or of a rotation.
   */
  async update(links: readonly string[]): Promise<void> {
    const dangling: string[] = [];
    let blockage: string | undefined;
    let advice: string | undefined;
    for (const link of links) {
      if (await exists(link)) continue;
      dangling.push(link);
      if (blockage !== undefined) continue;
      const target = await destinationOf(link);
      const folder = DOCKER_LOG.test(target) ? dirname(dirname(target)) : dirname(target);
      const text =
        `${link} is a link to ${target}, which does not exist; in a container, mount ${folder}`;
      if (await this.#isRefused(target)) {
        blockage = `${text} and add it to steps.paths, or exclude the link`;
      } else advice ??= text;
    }
    this.#links = dangling;
    const { status } = this.context;
    const key = "dangling links";
    status.report({ kind: "wait", key, text: blockage, failureKind: "input_file" });
    status.report({ kind: "warning", code: "input_empty", key, text: advice });
  }

  #isRefused(path: string): Promise<boolean> {
    return this.context.files.resolve(path, "list")
      .then(() => false, (error) => error instanceof PermanentError);
  }
}

function exists(path: string): Promise<boolean> {
  return Deno.stat(path).then(() => true, () => false);
}
