// What the tests of `cutover` share.

import assert from "node:assert/strict";
import type { TestMirror } from "../../support/postgres/mirror.ts";

/** Returns the output of a command that succeeds. */
export async function cutover(mirror: TestMirror, ...flags: string[]): Promise<string> {
  const { code, stdout, stderr } = await mirror.mirrors.cli("cutover", mirror.name, ...flags);
  assert.equal(code, 0, `${stdout}\n${stderr}\n${await mirror.status()}`);
  return stdout;
}

export async function refused(
  mirror: TestMirror,
  pattern: RegExp,
  ...flags: string[]
): Promise<void> {
  const { code, stdout, stderr } = await mirror.mirrors.cli("cutover", mirror.name, ...flags);
  assert.match(stdout + stderr, pattern);
  assert.equal(code, 1);
  assert.equal(await isEnabled(mirror), true);
}

export async function isEnabled({ mirrors, name }: TestMirror): Promise<boolean> {
  return (await mirrors.api(`pipelines/${name}`)).state !== "off";
}

/** Runs statements in the source, one after another, until `body` has ended. */
export async function underWrites(
  mirror: TestMirror,
  statementsOf: (count: number) => string,
  body: () => Promise<unknown>,
): Promise<void> {
  let isWriting = true;
  const writes = (async () => {
    for (let count = 1; isWriting; count++) await mirror.from(statementsOf(count));
  })();
  await Promise.all([writes, body().finally(() => isWriting = false)]);
}

/** A string is the result of its statement in the target, and a pattern its error. */
export async function expectInTarget(
  mirror: TestMirror,
  cases: readonly (readonly [statement: string, result: string | RegExp])[],
): Promise<void> {
  for (const [statement, result] of cases) {
    if (typeof result === "string") {
      const rows = await mirror.to(statement).catch((error: Error) => [error.message]);
      assert.equal(`${statement}: ${rows.join(" ")}`, `${statement}: ${result}`);
    } else await assert.rejects(mirror.to(statement), result, statement);
  }
}

export function assertHas(text: string, patterns: readonly RegExp[]): void {
  for (const pattern of patterns) assert.match(text, pattern);
}
