import { useEffect, useState } from "preact/hooks";
import type { Output } from "../../../../http/api/contract.ts";
import { call } from "../../api/client.ts";
import { messageOf, RequestError } from "../../api/errors.ts";

/** Validation begins when nothing has been typed for this time. */
const PAUSE_MS = 300;
const RETRY_MS = 1_000;

const NO_RESULT = { errors: [], warnings: [], pipelines: [], message: "" };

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
    const validate = async (): Promise<void> => {
      try {
        const result = await call("POST /api/manifests/validate", { manifest });
        if (isCurrent) setValidation({ ...result, manifest, problem: "" });
      } catch (error) {
        if (!isCurrent) return;
        setValidation({ ...NO_RESULT, manifest, problem: messageOf(error) });
        const isRefused = error instanceof RequestError && error.status < 500;
        if (!isRefused) timer = setTimeout(validate, RETRY_MS);
      }
    };
    let timer = setTimeout(validate, PAUSE_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [manifest, version]);
  return validation;
}
