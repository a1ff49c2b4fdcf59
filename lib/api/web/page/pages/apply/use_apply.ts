import { useRef, useState } from "preact/hooks";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { PipelineChange } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { failureOf, messageOf } from "../../api/errors.ts";
import { ask, FAILURE_TITLES, report } from "../../state/actions.ts";
import { addressOf, go } from "../../state/address.ts";
import type { Edit } from "./use_manifest.ts";

type Options = {
  /** The pipeline or job that was opened; empty for a new one. */
  readonly id: string;
  readonly edit: Edit;
  /** What the page shows for the text. */
  readonly changes: readonly PipelineChange[];
  readonly isReady: boolean;
  readonly onApplied: () => void;
  readonly onFailed: () => void;
};

type Failure = { readonly title: string; readonly message: string };

type Applying = {
  readonly apply: () => void;
  readonly command: string;
  readonly failure: Failure | undefined;
  readonly clearFailure: () => void;
};

/** Returns the updates of what the operator has not opened, and so has not seen. */
export function findReplaced(changes: readonly PipelineChange[], id: string): PipelineChange[] {
  return changes.filter(({ pipeline_id, action }) => action === "updated" && pipeline_id !== id);
}

/** Applies the text to the versions that the page has shown. */
export function useApply(options: Options): Applying {
  const { id, edit: { base, text }, changes, isReady, onApplied, onFailed } = options;
  const [failure, setFailure] = useState<Failure>();
  // A second click can come before the page is drawn again.
  const isSent = useRef(false);
  const versions = changes.map(({ pipeline_id, tag }) =>
    [pipeline_id, pipeline_id === id ? base.tag : tag] as const
  );
  const flags = versions.map(([name, tag]) => `--if-version ${name}=${tag}`);
  const command = [COMMANDS.applyManifest(), ...flags].join(" ");
  const send = async (): Promise<Failure | undefined> => {
    const request = { manifest: text, versions: Object.fromEntries(versions) };
    const { errors, pipelines, message } = await call("POST /api/manifests/apply", request);
    if (errors.length > 0 || pipelines.some(({ action }) => action === "failed")) {
      const isPartial = pipelines.some(({ action }) =>
        action === "created" || action === "updated"
      );
      return { title: isPartial ? "Only a part was applied" : "Nothing was applied", message };
    }
    onApplied();
    report(message.replaceAll("\n", ", "), command);
    const view = pipelines.every(({ is_job }) => is_job) ? "jobs" : "pipelines";
    const ids = pipelines.length === 1 ? pipelines.map(({ pipeline_id }) => pipeline_id) : [];
    go(addressOf([view, ...ids]));
    return undefined;
  };
  const run = async (): Promise<string> => {
    if (isSent.current) return "";
    isSent.current = true;
    setFailure(undefined);
    const failed = await send().catch((error): Failure => ({
      title: FAILURE_TITLES[failureOf(error)],
      message: messageOf(error),
    }));
    if (failed === undefined) return "";
    isSent.current = false;
    setFailure(failed);
    onFailed();
    scrollTo(0, 0);
    return "";
  };
  const replaced = findReplaced(changes, id).map(({ pipeline_id }) => pipeline_id).join(", ");
  const apply = (): void => {
    if (!isReady) return;
    if (replaced === "") return void run();
    ask({
      title: `Replace ${replaced}?`,
      text:
        "The name is in use. Your text replaces the whole stored manifest, and no copy is kept.",
      button: "Replace",
      isRisk: true,
      command: () => command,
      run,
    });
  };
  return { apply, command, failure, clearFailure: () => setFailure(undefined) };
}
