/** Runs first in the box: starts Docker, builds the image, and starts the platforms in the arguments. */
import { CURRENT } from "../box/layout.ts";
import { buildImage, startDocker } from "./docker.ts";
import { loadImage, startKubernetes } from "./kubernetes.ts";

await startDocker();
await buildImage(CURRENT);
if (Deno.args.includes("kubernetes")) {
  await startKubernetes();
  await loadImage(CURRENT.image);
}
