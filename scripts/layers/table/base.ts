import { DEFAULTS, impure, type Layers, pure } from "../layer.ts";

export const BASE: Layers = {
  base: pure({
    purpose: "Ids, clock and timer types, error codes, limits",
    folders: [],
    packages: ["node:timers"],
    shared: ["ids.ts", "time.ts"],
    subfolders: {
      limits: {
        purpose: "Every limit and default, by name; those of settings are in `config/schema.ts`",
        folders: [],
      },
      problems: {
        purpose: "A problem as data, and the effect and remedy of every code",
        folders: [],
      },
    },
  }),
  "base/config": pure({
    purpose: "Flags, environment and settings file to one validated `Config`",
    folders: ["base"],
    packages: ["@std/cli", "@std/yaml", "fastest-levenshtein", "zod"],
  }),
  "base/paths/rules": pure({
    purpose: "Drives, shares, backslashes and equal names on each system",
    folders: [],
    packages: ["@std/path/posix"],
  }),
  "base/paths": {
    ...DEFAULTS,
    purpose: "Local paths on this system; every component that is not pure may import it",
    folders: ["base/paths/rules"],
  },
  "base/private_files": impure({
    purpose: "Modes of the files and folders that the program keeps",
    folders: [],
  }),
  "base/protobuf": pure({
    purpose: "Reads and writes protobuf messages without generated types",
    folders: ["base"],
    packages: ["node:buffer"],
  }),
  "base/telemetry": {
    ...DEFAULTS,
    purpose: "Logger and traces",
    folders: ["base"],
    packages: ["@opentelemetry/api"],
  },
  "base/auth": pure({
    purpose: "Identities, roles and permissions",
    folders: ["base"],
    packages: ["node:crypto"],
  }),
  "base/owner": impure({
    purpose: "Recognizes the user who runs a node, by a socket or by a token",
    folders: ["base", "base/auth", "base/private_files"],
  }),
  "base/audit": impure({
    purpose: "Log of changes and refused calls of a node",
    folders: ["base"],
  }),
  "base/runtime": impure({
    purpose: "Patches for defects of Deno",
    folders: ["base"],
  }),
  "base/memory": impure({
    purpose: "Finds the memory limit, and shares it among requests, reads and deliveries",
    packages: ["zod"],
    folders: ["base"],
  }),
  "base/descriptors": impure({
    purpose: "Raises the limit of open files, and counts them",
    folders: ["base"],
  }),
  "base/ports": impure({
    purpose: "Keeps ports alive, and their connections below the limit of file descriptors",
    folders: ["base"],
  }),
  "base/thread": impure({
    purpose: "How long the main thread has run, and waited for a core",
    folders: ["base"],
    packages: ["node:process"],
  }),
  "base/udp": impure({
    purpose: "Reads UDP sockets in turns, and finds what the kernel has dropped",
    folders: ["base", "base/runtime"],
  }),
  "base/credentials": impure({
    purpose: "Certificates and the admin token, from files that may change",
    folders: ["base", "base/auth", "base/runtime"],
    packages: ["@grpc/grpc-js"],
  }),
  "base/https": impure({
    purpose: "Requests with the TLS settings that `fetch` lacks",
    folders: ["base", "base/credentials"],
  }),
};
