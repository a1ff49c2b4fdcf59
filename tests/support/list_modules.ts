// For `deno run --preload`: writes the URL of each module that the program loads to modules.txt.

import { Session } from "node:inspector";

const urls: string[] = [];
const session = new Session();
session.connect();
session.on("Debugger.scriptParsed", ({ params }) => urls.push(params.url));
session.post("Debugger.enable");
addEventListener("unload", () => Deno.writeTextFileSync("modules.txt", urls.join("\n")));
