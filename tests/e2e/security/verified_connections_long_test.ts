// Runs `verified_connections/steps.ts` in a network of its own, whose loopback device also has private and public
// addresses. No packet can leave it.

import { fromFileUrl } from "@std/path";
import { withFolder } from "../../../lib/steps/fixtures_test.ts";
import { needs } from "../../support/needs/mod.ts";
import {
  HOSTS_FILE,
  PRIVATE_IP,
  PRIVATE_IPV6,
  PUBLIC_IP,
  PUBLIC_IPV6,
} from "./verified_connections/network.ts";

const STEPS = fromFileUrl(new URL("verified_connections/steps.ts", import.meta.url));
const SET_UP = `ip link set lo up
  for ip in ${PRIVATE_IP} ${PRIVATE_IPV6} ${PUBLIC_IP} ${PUBLIC_IPV6}; do ip address add $ip dev lo; done
  mount --bind "$0" /etc/hosts
  exec "$@"`;

Deno.test("without a stated mode, the address of a server decides on TLS", () =>
  withFolder(async (folder) => {
    for (
      const need of [
        "network-faults",
        "mount",
        "postgres",
        "mysql",
        "mariadb",
        "mongodb",
        "kafka",
      ] as const
    ) {
      await needs(need);
    }
    await Deno.writeTextFile(`${folder}/hosts`, HOSTS_FILE);
    const test = [Deno.execPath(), "test", "--allow-all", "--no-check", STEPS];
    const { success, stdout, stderr } = await new Deno.Command("unshare", {
      args: ["--net", "--mount", "sh", "-ec", SET_UP, `${folder}/hosts`, ...test],
    }).output();
    const decoder = new TextDecoder();
    if (!success) throw new Error(decoder.decode(stdout) + decoder.decode(stderr));
  }));
