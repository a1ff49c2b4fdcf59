/** MinIO, and Python with pyarrow, DuckDB and fastavro. */
import { join } from "@std/path";
import { freeAddress } from "../../../scripts/ports.ts";
import { needs, toolPath } from "../needs/mod.ts";
import { until } from "../until.ts";
import { AWS_TEST_ENV } from "./mock.ts";

const TOOLS = toolPath("lake/bin");
export const MINIO: string = join(TOOLS, "minio");

export function testWithLakeTools(
  name: string,
  body: (t: Deno.TestContext) => Promise<void>,
): void {
  Deno.test(name, async (t) => {
    await needs("lake");
    await body(t);
  });
}

/** Returns what the script prints. */
export async function python(cwd: string, script: string): Promise<string> {
  const options = { args: ["-c", script], cwd, env: AWS_TEST_ENV };
  const { success, stdout, stderr } = await new Deno.Command(join(TOOLS, "python"), options)
    .output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout).trimEnd();
}

/** With the empty bucket `lake`, and the KMS key `lake-key`. */
export async function startMinio(
  folder: string,
  program: string = MINIO,
): Promise<AsyncDisposable & { readonly endpoint: string }> {
  const [address, data] = [freeAddress(), join(folder, "minio")];
  await Deno.mkdir(join(data, "lake"), { recursive: true });
  const child = new Deno.Command(program, {
    args: ["server", "--quiet", "--address", address, "--certs-dir", join(folder, "certs"), data],
    env: {
      MINIO_ROOT_USER: AWS_TEST_ENV.AWS_ACCESS_KEY_ID,
      MINIO_ROOT_PASSWORD: AWS_TEST_ENV.AWS_SECRET_ACCESS_KEY,
      MINIO_KMS_SECRET_KEY: `lake-key:${btoa("k".repeat(32))}`,
      ...{ MINIO_UPDATE: "off", MINIO_BROWSER: "off", MINIO_CALLHOME_ENABLE: "off" },
    },
    ...{ stdout: "null", stderr: "null" },
  }).spawn();
  const endpoint = `http://${address}`;
  await until("MinIO serves", async () => {
    const response = await fetch(`${endpoint}/minio/health/cluster`).catch(() => undefined);
    await response?.body?.cancel();
    return response?.ok || undefined;
  });
  return {
    endpoint,
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await child.status;
    },
  };
}
