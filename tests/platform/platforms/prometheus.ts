/** Prometheus as a process of the box, with the files and variables that it would have in a pod. */
import { BOX_ADDRESS } from "../box/layout.ts";
import { sh, untilSh } from "../support/shell.ts";
import { API_CERTIFICATE, API_PORT } from "./kubernetes.ts";

const ADDRESS = "127.0.0.1:9999";
const ACCOUNT_FOLDER = "/run/secrets/kubernetes.io/serviceaccount";

export class Prometheus implements AsyncDisposable {
  private constructor(private readonly process: Deno.ChildProcess) {}

  /** Its service account may only list and watch pods. */
  static async start(configFile: string): Promise<Prometheus> {
    await sh(
      `namespace=$(kubectl create serviceaccount prometheus -o jsonpath={.metadata.namespace})
      kubectl create clusterrole $namespace --verb=list,watch --resource=pods
      kubectl create clusterrolebinding $namespace --clusterrole=$namespace --serviceaccount=$namespace:prometheus
      mkdir -p ${ACCOUNT_FOLDER}
      kubectl create token prometheus > ${ACCOUNT_FOLDER}/token
      cp ${API_CERTIFICATE} ${ACCOUNT_FOLDER}/ca.crt`,
    );
    const command = new Deno.Command("prometheus", {
      args: [`--config.file=${configFile}`, `--web.listen-address=${ADDRESS}`, "--log.level=error"],
      cwd: await Deno.makeTempDir(),
      env: { KUBERNETES_SERVICE_HOST: BOX_ADDRESS, KUBERNETES_SERVICE_PORT: `${API_PORT}` },
    });
    return new Prometheus(command.spawn());
  }

  /** Returns the label `instance` of each series in the result, sorted. */
  async findInstances(query: string): Promise<string[]> {
    const text = await untilSh(
      `curl -fsS ${ADDRESS}/api/v1/query --data-urlencode 'query=${query}'`,
    );
    const series: { metric: { instance: string } }[] = JSON.parse(text).data.result;
    return series.map(({ metric }) => metric.instance).sort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.process.kill();
    await this.process.status;
  }
}

/** Writes the keys of a secret as files, like a volume of a pod. */
export async function mountSecret(name: string, folder: string): Promise<void> {
  const { data } = JSON.parse(await sh(`kubectl get secret ${name} -o json`));
  await Deno.mkdir(folder, { recursive: true });
  for (const [key, value] of Object.entries<string>(data)) {
    await Deno.writeFile(`${folder}/${key}`, Uint8Array.fromBase64(value));
  }
}
