/** Checks of the machine. */
import { succeeds } from "../support/commands.ts";

/** `check` is a shell command that succeeds if the machine has it. */
export type Need = { readonly name: string; readonly check: string };

/** The checks of a stage make sense only if those before it have passed. */
export type Stages = readonly (readonly Need[])[];

export const DEBIAN_12: Need = { name: "Debian 12", check: "grep -q '^12' /etc/debian_version" };
export const ROOT_USER: Need = { name: "root privileges", check: 'test "$(id -u)" = 0' };

export function program(name: string): Need {
  return { name: `the program ${name}`, check: `command -v ${name}` };
}

export async function findLacks(stages: Stages): Promise<string[]> {
  for (const needs of stages) {
    const lacks: string[] = [];
    for (const { name, check } of needs) if (!await succeeds("sh", "-c", check)) lacks.push(name);
    if (lacks.length > 0) return lacks;
  }
  return [];
}
