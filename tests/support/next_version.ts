// A copy of the program as its next version could be: with a command, a record in snapshots and messages
// between nodes that this version does not know.

import { cp } from "node:fs/promises";
import { join } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import { FEATURE_VERSION } from "../../lib/cluster/state/mod.ts";
import { type Program, ROOT, sourceProgram } from "../../scripts/program.ts";

export const NEXT_VERSION = `${manifest.version}-next`;

/** Files and directories of the program. */
const PARTS = ["main.ts", "lib", "proto", "config", "scripts", "deno.json", "deno.lock"];

type Change = readonly [file: string, from: string, to: string];

const FUTURE_COMMAND: readonly Change[] = [
  [
    "lib/cluster/state/features/feature_version.ts",
    `export const FEATURE_VERSION = ${FEATURE_VERSION};`,
    `export const FEATURE_VERSION = ${FEATURE_VERSION + 1};`,
  ],
  [
    "lib/cluster/state/command.ts",
    "} as const satisfies",
    'future_register: { number: 200, result: "registrationId" } } as const satisfies',
  ],
  [
    "lib/cluster/state/command_codec.ts",
    "  ...TOKEN_COMMANDS,\n",
    "  ...TOKEN_COMMANDS,\n  future_register: SERVICE_COMMANDS.register,\n",
  ],
  [
    "lib/cluster/node/control_plane.ts",
    "    const encoded = encodeCommand(",
    `    const isFuture = command.type === "register" && this.localState.featureVersion >= ${
      FEATURE_VERSION + 1
    };
    if (isFuture) command = { ...command, type: "future_register" };
    const encoded = encodeCommand(`,
  ],
];

const FUTURE_SNAPSHOT: readonly Change[] = [
  [
    "lib/cluster/state/snapshot/encoder.ts",
    "    yield [KIND.FEATURES, packInteger(frozen.featureVersion), ...times];\n",
    `    yield [KIND.FEATURES, packInteger(frozen.featureVersion), ...times];
    if (frozen.featureVersion > ${FEATURE_VERSION}) yield [200, "future"];\n`,
  ],
  [
    "lib/cluster/state/snapshot/decoder.ts",
    "      case KIND.FEATURES:\n",
    "      case 200:\n        return void fields.string();\n      case KIND.FEATURES:\n",
  ],
];

/** Sent from the beginning: older nodes ignore the field, and refuse the request. */
const FUTURE_MESSAGES: readonly Change[] = [
  ["proto/raft.proto", "message MemberHello {", "message MemberHello {\n  string future = 200;"],
  [
    "lib/cluster/transport/frames/frame_codec.ts",
    "          address: purpose.address,\n",
    '          address: purpose.address,\n          future: "future",\n',
  ],
  [
    "lib/cluster/node/forwarding/request_codec.ts",
    '    case "feature_version":\n',
    '    case "future":\n      return new Uint8Array([200]);\n    case "feature_version":\n',
  ],
  [
    "lib/cluster/node/control_plane.ts",
    '    const request = { type: "feature_version" } as const;',
    `    await this.#requestFrom(member, { type: "future" }).then(
      () => { throw new Error("an unknown request was accepted"); },
      (error) => { if (error.code !== "unimplemented") throw error; },
    );
    const request = { type: "feature_version" } as const;`,
  ],
];

/** Copies the program to `dir` and changes it. */
export async function createNextVersion(dir: string): Promise<Program> {
  await Deno.mkdir(dir);
  for (const part of PARTS) await cp(join(ROOT, part), join(dir, part), { recursive: true });
  const version: Change = [
    "deno.json",
    `"version": "${manifest.version}"`,
    `"version": "${NEXT_VERSION}"`,
  ];
  for (const change of [version, ...FUTURE_COMMAND, ...FUTURE_SNAPSHOT, ...FUTURE_MESSAGES]) {
    const [file, from, to] = change;
    const path = join(dir, file);
    const text = await Deno.readTextFile(path);
    if (text.split(from).length !== 2) throw new Error(`${file} must contain once: ${from}`);
    await Deno.writeTextFile(path, text.replace(from, () => to));
  }
  return sourceProgram(dir);
}
