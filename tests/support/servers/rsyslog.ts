import { globSync } from "node:fs";
import { toolPath } from "../needs/tool_path.ts";
import { ServerProcess } from "./server_process.ts";

export const RSYSLOGD: string = toolPath("syslog", "usr/sbin/rsyslogd");

/** Starts rsyslog with a TCP input on its port. `rules` get only the messages with the tag `shop`. */
export function startRsyslog(rules: string): Promise<ServerProcess> {
  return ServerProcess.start((port, folder) => {
    Deno.writeTextFileSync(
      `${folder}/conf`,
      `global(net.enableDNS="off")
      module(load="imtcp")
      input(type="imtcp" address="127.0.0.1" port="${port}")
      if $programname != "shop" then stop
      ${rules}\n`,
    );
    const [modules] = globSync(toolPath("syslog", "usr/lib/*/rsyslog"));
    return [RSYSLOGD, "-n", "-iNONE", `-f${folder}/conf`, `-M${modules}`];
  });
}
