import { freeAddress } from "../../../scripts/ports.ts";
import { needs, toolPath } from "../needs/mod.ts";
import { until } from "../until.ts";

const JAR = toolPath("apicurio/runner.jar");

/** Starts a real schema registry, which keeps its data in memory. */
export async function startApicurio(): Promise<AsyncDisposable & { readonly url: string }> {
  await needs("apicurio");
  const address = freeAddress();
  const [host, port] = address.split(":");
  const process = new Deno.Command("java", {
    args: [
      ...["-Xmx400m", "-XX:TieredStopAtLevel=1"],
      ...[`-Dquarkus.http.host=${host}`, `-Dquarkus.http.port=${port}`, "-jar", JAR],
    ],
    ...{ env: { ENABLE_SENTRY: "false" }, stdout: "null", stderr: "null" },
  }).spawn();
  const url = `http://${address}/apis/ccompat/v6`;
  const stop = async () => {
    process.kill("SIGKILL");
    await process.status;
  };
  await until(
    "Apicurio serves",
    () => fetch(`${url}/subjects`).then((it) => it.json()).catch(() => {}),
  )
    .catch((error) => stop().then(() => Promise.reject(error)));
  return { url, [Symbol.asyncDispose]: stop };
}
