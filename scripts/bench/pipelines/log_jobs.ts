/** Jobs that parse a web server's log, and post its entries as JSON lists. */
import { join } from "@std/path";
import { eachVersion } from "../support/versions.ts";
import {
  expectCount,
  ifBento,
  type Job,
  keptOf,
  readLinesInBento,
  type Run,
  runBento,
  runNode,
  writeLines,
} from "./job.ts";

const LINES_PER_SECOND = 50;
const AGENT = "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0";
const TIME_FORMAT = "%d/%b/%Y:%H:%M:%S %z";
const PATTERN = String.raw`^(?P<client>\S+) \S+ (?P<user>\S+) \[(?P<time>[^\]]+)\] ` +
  String.raw`"(?P<method>\S+) (?P<path>\S+) [^"]*" (?P<status>\d+) (?P<bytes>\d+) ` +
  String.raw`"[^"]*" "(?P<user_agent>[^"]*)"`;

const LOG_STEPS: readonly object[] = [
  { filter: "record.json.status != 304" },
  { set: { is_error: "record.json.status >= 500" } },
];

/** Bento reads access logs with a pattern, so both jobs have this peer. */
const MAPPING = `let entry = content().string().re_find_object(${JSON.stringify(PATTERN)})
let status = $entry.status.number()
root = $entry.without("0")
root.time = $entry.time.ts_strptime("${TIME_FORMAT}")
root.status = $status
root.bytes = $entry.bytes.number()
root.is_error = $status >= 500
root = if $status == 304 { deleted() }`;

export const accessLogJob: Job = createLogJob("access_log", { ".": "access_log" });

export const regexLogJob: Job = createLogJob("regex_log", {
  ".": { regex: PATTERN },
  time: { timestamp: TIME_FORMAT },
  status: "number",
  bytes: "number",
});

/** One line in five has the status 304. */
function lineOf(id: number): string {
  const time = new Date(id / LINES_PER_SECOND * 1_000).toISOString().slice(11, 19);
  const status = id % 5 === 0 ? 304 : id % 97 === 0 ? 502 : 200;
  return `203.0.113.${id % 251} - - [17/Dec/2026:${time} +0100] ` +
    `"GET /products/${id}?page=${id % 7} HTTP/1.1" ${status} ${id * 7 % 50_000} ` +
    `"https://example.com/search" "${AGENT}"`;
}

function createLogJob(name: string, parse: object): Job {
  return {
    name,
    title: "a web server's log, parse, filter, set, to an HTTP sink",
    records: 500_000,
    async prepare(dir, count) {
      const path = join(dir, "access.log");
      await writeLines(path, count, lineOf);
      // The bodies are parsed after the run, since the receiver shares the cores.
      const bodies: Uint8Array[] = [];
      const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (post) => {
        bodies.push(await post.bytes());
        return new Response(null, { status: 204 });
      });
      const url = `http://127.0.0.1:${server.addr.port}/logs`;
      const checked = (program: string, start: () => Promise<Run>) => async (): Promise<Run> => {
        const run = await start();
        const found = bodies.splice(0).reduce((sum, body) => sum + countEntries(body), 0);
        expectCount(program, found, keptOf(count));
        return run;
      };
      const spec = {
        source: { file: { path, format: "raw" } },
        steps: [{ parse }, ...LOG_STEPS],
        sink: { http: { url, batch: "json" } },
      };
      const bento = {
        input: readLinesInBento(path),
        pipeline: { processors: [{ mapping: MAPPING }, { archive: { format: "json_array" } }] },
        output: { http_client: { url, verb: "POST" } },
      };
      const runs = new Map([
        ...eachVersion((program) => checked("conveyor", () => runNode(dir, spec, count, program))),
        ...ifBento(checked("bento", () => runBento(dir, bento))),
      ]);
      return { runs, [Symbol.asyncDispose]: () => server.shutdown() };
    },
  };
}

/** Counts the entries that have passed all steps. */
function countEntries(body: Uint8Array): number {
  const entries: readonly Record<string, unknown>[] = JSON.parse(new TextDecoder().decode(body));
  return entries.filter(({ status, is_error }) => is_error === (status === 502)).length;
}
