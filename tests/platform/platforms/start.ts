/** Runs first in the box: starts Docker, builds the image, and prepares the platforms in the arguments for use by hand. */
import { CURRENT } from "../box/layout.ts";
import { issueCertificates } from "./cert_manager.ts";
import { buildImage, startDocker } from "./docker.ts";
import { loadImage, startKubernetes } from "./kubernetes.ts";
import { useNamespace } from "./namespace.ts";

await startDocker();
await buildImage(CURRENT);
if (Deno.args.includes("kubernetes")) {
  await startKubernetes();
  await loadImage(CURRENT.image);
  await useNamespace("default");
  await issueCertificates(`${CURRENT.deploy}/kubernetes/certificates.yaml`);
}
