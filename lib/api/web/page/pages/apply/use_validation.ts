import { useEffect, useState } from "preact/hooks";
import type { Output } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { messageOf } from "../../api/errors.ts";

/** Validation begins when nothing has been typed for this time. */
const PAUSE_MS = 300;

export type Validation = Output<"POST /api/manifests/validate"> & {
  /** The text that was validated. */
  readonly manifest: string;
  /** Why it couldn't be validated. */
  readonly problem: string;
};

/** The result for the newest text; an older one while that is validated. */
export function useValidation(manifest: string, version: number): Validation | undefined {
  const [validation, setValidation] = useState<Validation>();
  useEffect(() => {
    if (manifest.trim() === "") return setValidation(undefined);
    let isCurrent = true;
    const finish = (result: Validation) => isCurrent && setValidation(result);
    const timer = setTimeout(() => {
      call("POST /api/manifests/validate", { manifest }).then(
        (result) => finish({ ...result, manifest, problem: "" }),
        (error) =>
          finish({ errors: [], warnings: [], pipelines: [], manifest, problem: messageOf(error) }),
      );
    }, PAUSE_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [manifest, version]);
  return validation;
}
