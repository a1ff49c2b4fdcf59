import { sink } from "../../steps/define_step.ts";
import { inspectRequestTls, REQUEST_SECRETS } from "./headers.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";
import { checkSinkOptions, OPTIONS } from "./send/options.ts";
import { URL_SEGMENT } from "./url_template.ts";

export const HTTP_SINK = sink({
  name: "http",
  summary: "Sends records to a web service",
  details: `The payload is the body of the request.

| Response                                                                | Effect                                                                                               |
| ----------------------------------------------------------------------- | ---------------------------------------------------------------------------------------------------- |
| 2xx                                                                     | the record is delivered, unless [the body refuses it](../log-stores.md#the-response)                 |
| 400, 409, 413, 422                                                      | the record becomes a dead letter; a batch is halved first                                            |
| 410, 415 and other 4xx                                                  | the same if other records succeed; else the stage waits                                              |
| 500                                                                     | the record is retried; if [many in a row](../records.md#order-and-failures) get 500, the stage waits |
| 401 to 405, 407, 408, 421, 425, 426, 429, 451; 3xx, 501 to 599, or none | the stage waits until the service accepts requests                                                   |

With fewer than three waiting records, status 500 makes dead letters of them after their retries. To wait instead, set
\`response: { success: true, retry: status == 500 }\`; a record that always gets 500 then blocks its partition.

After an error with \`Retry-After\`, the node sends no request before that time, up to a
[limit](../limits.md#requests-and-nodes). Redirects are not followed. \`compression\` sets \`Content-Encoding\`.

If the same record gets no response twice (a closed connection, or \`timeout\`), the sink sends \`OPTIONS\` before
each further attempt. If the service answers that but not the record, it counts as status 500.

The requests of a partition are sent [in order](../records.md#order-and-failures). With \`ordering: none\` on the
[step](../pipelines.md), a node sends ${HTTP_STEP_LIMITS.requestsAtOnce} concurrently, or as many as \`parallelism\` allows.

With [\`\${…}\`](README.md#a-target-per-record) in \`url\`, each value is percent-encoded, so it stays one segment;
one such as \`../x\` is a dead letter. Status 404 then counts like 410, and a batch has the records of one URL.
A status that makes the stage wait counts as a refusal by its URL; 408, 425 and 501 to 599 only after ${
    HTTP_STEP_LIMITS.failingUrlMs / 1_000
  } s. Status 429 and \`Retry-After\` stop all URLs. Headers cannot have \`\${…}\`.

### Idempotency keys

The header \`Idempotency-Key\` names one request, and stays the same for its repeats. It changes with the records, their
branch, the URL and the body, as after a correction or with a new value of \`now()\`. It also changes if the pipeline is deleted and
applied again; for \`once\` without \`--data-dir\`, if the source has other options. Records without a number or key get none.

The outcome of a request without a response, or with 500, 502 or 504, is unknown. A batch is then repeated with the same records, also
after a stop and in the next job. A second 500 halves it.

With \`batch: none\`, a key depends on no other record. Any other batch with an unknown outcome can get new keys:

- With a warning: if it is halved, gets later records because its URL keeps failing, or the steps before the sink are edited. Also
  after a stop or an edit, if it spans partitions or is cut differently.
- Without one: after a crash, on another node, or if its body differs after a stop or an edit.

After an unknown outcome, status 409 means that the service is still working on the request. The stage then
waits for up to ${HTTP_STEP_LIMITS.inProgressMs / 1_000} s.`,
  example: `http:
  url: https://example.com/orders
  headers: { Authorization: { env: ORDERS_AUTHORIZATION } }`,
  secrets: REQUEST_SECRETS,
  options: OPTIONS,
  check: checkSinkOptions,
  target: { rules: { value: URL_SEGMENT }, showsRecords: true },
  identifiesRequests: true,
  inspect: (options) => inspectRequestTls(options.url.sample("x"), options),
  create: async (options, context) =>
    new (await import("./send/http_sink.ts")).HttpSink(options, context),
});
