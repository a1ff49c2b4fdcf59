/** What a test process reports. The events go through a file, which outlives a process that is killed. */

/** Without a name, it is the code at the top level of the file. */
export type TestId = { readonly file: string; readonly name?: string };

export type Result = TestId & {
  readonly seconds: number;
  /** Of the test and of its steps. */
  readonly errors: readonly string[];
  /** What the test or its steps need, and the machine lacks. */
  readonly unmetNeeds: readonly string[];
};

export type TestEvent = ({ readonly type: "start" } & TestId) | ({ readonly type: "end" } & Result);

export function appendEvent(path: string, event: TestEvent): void {
  Deno.writeTextFileSync(path, `${JSON.stringify(event)}\n`, { append: true });
}

export function readEvents(path: string): TestEvent[] {
  const completeLines = Deno.readTextFileSync(path).split("\n").slice(0, -1);
  return completeLines.map((line) => JSON.parse(line));
}

export function readResults(path: string): Result[] {
  return readEvents(path).filter((event) => event.type === "end");
}
