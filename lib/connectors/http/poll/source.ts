import { source } from "../../../steps/define_step.ts";
import {
  checkHeaders,
  checkRequestTls,
  HEADER_NAME,
  inspectRequestTls,
  REQUEST_SECRETS,
} from "../headers.ts";
import { checkOAuth2 } from "../oauth2.ts";
import { describeFields, findItems } from "./page_content.ts";
import { PageMemory } from "./page_memory.ts";
import { templatesIn } from "./page_request.ts";
import { POLL_OPTIONS, type PollOptions } from "./poll_options.ts";
import { PollRun } from "./poll_run.ts";
import { describeSince } from "./poll_state.ts";
import { parsePollTemplate } from "./poll_template.ts";
import { checkPath, PAYLOAD } from "../../../steps/options/field_paths.ts";
import { checkCsvOptions } from "../../../formats/options/format_options.ts";
import {
  type Finding,
  type PartitionRead,
  PermanentError,
  type StepContext,
  type Written,
} from "../../../steps/step.ts";
import { POLL_DETAILS } from "./details.ts";
import { checkLogin } from "../login.ts";

const PAGING = ["next", "cursor", "page", "offset"] as const;
const SECRET_FIELDS =
  /^body\.(.*\.)?([\w-]*(password|secret)|api[-_]?key|(access|refresh)[-_]?token)$/;

export const POLL = source({
  name: "poll",
  summary: "Reads an HTTP API at an interval, page by page",
  details: POLL_DETAILS,
  example: `poll:
  url: https://example.com/api/orders?limit=100
  headers: { Authorization: { env: ORDERS_AUTHORIZATION } }
  items: data
  cursor: { field: next_cursor, parameter: cursor }`,
  shorthand: "url",
  needsFilledTargets: ({ resume, loadChecks }) => resume !== false && loadChecks !== "none",
  describePosition(position, written) {
    const { data: since } = POLL_OPTIONS.shape.since.safeParse(written.since);
    return since && describeSince(position, since);
  },
  secrets: new RegExp(`${REQUEST_SECRETS.source}|${SECRET_FIELDS.source}`, "i"),
  options: POLL_OPTIONS,
  check: (written) =>
    [
      checkHeaders,
      checkLogin,
      checkOAuth2,
      checkRequestTls,
      checkCsvOptions,
      checkPaths,
      checkPaging,
      checkTemplates,
    ].flatMap(
      (check) => check(written),
    ),
  input: () => "rereadable",
  edits: { ignoresOtherPositions: true },
  samples: {
    items(json, { items: path = PAYLOAD }) {
      const items = typeof path === "string" && path !== PAYLOAD ? findItems(json, path) : [json];
      if (items !== undefined) return { items };
      const warning = `the sample has no list at ${path}, so it is one record; ${
        describeFields(json)
      }`;
      return { items: [json], warning };
    },
  },
  inspect: (options) => inspectRequestTls(options.url, options),
  create: (options, context) => ({ run: (read) => poll(options, context, read) }),
});

async function poll(
  options: PollOptions,
  context: StepContext,
  read: PartitionRead,
): Promise<void> {
  // `check` does not see the value of a reference.
  const [mistake] = checkTemplates({
    url: options.url,
    since: options.since,
    body: options.body,
  });
  if (mistake !== undefined) throw new PermanentError(`${mistake.path}: ${mistake.message}`);
  const { Poller } = await import("./poller.ts");
  const latest = context.keep<{ run?: PollRun }>("latest run", () => ({}));
  const run = latest.run = new PollRun(options, context, read, latest.run);
  read.progress?.stayWhile?.(() => !run.isResumable);
  const memory = new PageMemory(read.memory, context.clock);
  await new Poller(options, context, run, read.signal, memory).keepPolling();
}

function error(path: string, message: string): Finding {
  return { severity: "error", path, message };
}

function checkPaths({ items, next, more, total, cursor, since }: Written): Finding[] {
  const { field, itemField }: Written = Object(cursor);
  const paths = {
    ...{ items, next, more, total },
    ...{ "cursor.field": field, "cursor.itemField": itemField, "since.field": Object(since).field },
  };
  return Object.entries(paths).flatMap(([option, path]) =>
    option === "items" && path === PAYLOAD ? [] : checkPath(option, path)
  );
}

function checkPaging(written: Written): Finding[] {
  const { method, body, format, cursor, since, order, resume } = written;
  const findings: Finding[] = [];
  const [first, second] = PAGING.filter((name) => written[name] !== undefined);
  if (first && second) findings.push(error(first, `cannot be used with ${second}; remove one`));
  const { parameter, in: part }: Written = Object(first && written[first]);
  if (part === "body" && body === undefined) {
    findings.push(error(`${first}.in`, "needs body; for one without other fields write body: {}"));
  }
  if (part === "header" && typeof parameter === "string" && !HEADER_NAME.test(parameter)) {
    findings.push(error(`${first}.parameter`, "must be the name of a header"));
  }
  if (method === "GET" && body !== undefined) {
    findings.push(error("body", "cannot be sent with GET; remove method"));
  }
  if (typeof format === "string" && format !== "json") {
    const { next, more, total, items } = written;
    const fields = { next, more, total, "cursor.field": Object(cursor).field };
    for (
      const [path, value] of Object.entries(format === "jsonl" ? fields : { ...fields, items })
    ) {
      if (value === undefined || value === PAYLOAD) continue;
      findings.push(error(path, `names a field of a JSON response, but format is ${format}`));
    }
  }
  if (resume === false && (since !== undefined || order === "newest_first")) {
    const option = since === undefined ? "order" : "since";
    findings.push(error(option, "has no effect with resume: false; remove one"));
  }
  return findings;
}

function templatesOf(written: Written) {
  const { start }: Written = Object(written.since);
  // The value of a reference is not known.
  const sample = typeof start === "object" || start === undefined ? "0" : String(start);
  return templatesIn(written).map(([path, text]) => ({
    path,
    template: parsePollTemplate(text, written.since === undefined ? undefined : sample),
  }));
}

function checkTemplates(written: Written): Finding[] {
  const templates = templatesOf(written);
  const findings = templates.flatMap(({ path, template }) => {
    if (template.error) return error(path, `${template.error}; for a literal \${ write \${"$"}{`);
    const isInHost = path === "url" && template.fixed === undefined &&
      !/^https?:\/\/[^/?#\\]+[/?]/i.test(template.texts[0]?.trim() ?? "");
    return isInHost ? error(path, "can have ${…} only in its path and query, not in its host") : [];
  });
  const isUsed = templates.some(({ template }) =>
    template.expressions.some((it) => /\bsince\b/.test(it))
  );
  const isHidden = typeof written.url !== "string" ||
    /"(env|file)":/.test(JSON.stringify(written.body ?? 0));
  if (written.since === undefined || isUsed || isHidden || findings.length > 0) return findings;
  return [error("since", "is not used; write ${since} in url or body")];
}
