import type { FileUse, StepContext } from "../step.ts";
import { PermanentError, StepUnavailableError } from "../step.ts";
import { ConveyorError, STEP_LIMITS, TLS_LIMITS } from "../../base/mod.ts";

/** Stands for a value that only the node that runs the step reads, such as a password. */
export type Reference =
  /** The environment variable with this name. */
  | { readonly env: string }
  /** The content of this file, without a newline at its end. */
  | { readonly file: string };

/** These variables configure the node, and may hold its own secrets. */
const RESERVED_VARIABLE = /^CONVEYOR_/i;

export function asReference(value: unknown): Reference | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const [entry, ...others] = Object.entries(value);
  if (entry === undefined || others.length > 0 || typeof entry[1] !== "string") return undefined;
  const [kind, name] = entry;
  if (kind === "env") return { env: name };
  return kind === "file" ? { file: name } : undefined;
}

/** What is wrong with a reference on any node, or undefined. */
export function referenceError(reference: Reference): string | undefined {
  if ("file" in reference) return reference.file === "" ? "must name a file" : undefined;
  const { env } = reference;
  if (!/^[^=\0/@\s]+$/.test(env)) return "must name an environment variable";
  if (!RESERVED_VARIABLE.test(env)) return undefined;
  return `cannot read ${env}: variables named CONVEYOR_* are reserved for the node; use another name`;
}

/** What the option at `path` reads a file for. */
export function fileUseOf(path: string): FileUse {
  return /^((registry|postgres|mysql)\.|(http\.)?(oauth2\.)?)tls\.(ca|cert|key)$/.test(path)
    ? "tls"
    : "reference";
}

/** Throws StepUnavailableError if the value cannot be read now. */
export async function resolveReference(
  reference: Reference,
  { env, files, mode }: Pick<StepContext, "env" | "files" | "mode">,
  use: FileUse = "reference",
): Promise<string> {
  const error = referenceError(reference);
  if (error !== undefined) throw new ConveyorError("invalid_argument", error);
  if ("file" in reference) return await readSecretFile(reference.file, files, use);
  const value = env(reference.env);
  if (value !== undefined) return value;
  const remedy = mode.job
    ? "export it, or set it in the crontab"
    : "set it where the node runs and restart it";
  throw new PermanentError(`the environment variable ${reference.env} is not set; ${remedy}`);
}

async function readSecretFile(
  file: string,
  files: StepContext["files"],
  use: FileUse,
): Promise<string> {
  const path = await files.resolve(file, use);
  const secretBytes = use === "tls" ? TLS_LIMITS.fileBytes : STEP_LIMITS.secretBytes;
  try {
    const { size } = await Deno.stat(path);
    if (size > secretBytes) {
      throw new PermanentError(`${file} is ${size} bytes, the limit is ${secretBytes}`);
    }
    return (await Deno.readTextFile(path)).replace(/\r?\n$/, "");
  } catch (error) {
    if (error instanceof StepUnavailableError) throw error;
    const Kind = /^(NotFound|PermissionDenied)$/.test((error as Error).name)
      ? PermanentError
      : StepUnavailableError;
    throw new Kind(`cannot read ${file}: ${(error as Error).message}`);
  }
}
