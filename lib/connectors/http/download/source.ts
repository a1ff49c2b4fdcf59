import * as z from "zod";
import { source } from "../../../steps/define_step.ts";
import {
  checkFileDialect,
  FILE_DIALECT,
  FORMAT_OPTIONS,
  PARTITIONS,
  UNZIP,
} from "../../../formats/options/format_options.ts";
import { checkTyping, TYPING } from "../../../formats/options/typing_options.ts";
import { SpooledFiles } from "../../../formats/files/spooled_file.ts";
import { type FileOffer, type Listing, listWhole } from "../../../formats/files/listing.ts";
import { PermanentError } from "../../../steps/step.ts";
import { requireWholeJob } from "../../../formats/files/whole_files.ts";
import {
  checkHeaders,
  checkRequestTls,
  inspectRequestTls,
  REQUEST_OPTIONS,
  REQUEST_SECRETS,
} from "../headers.ts";
import { TRUST_RESPONSE } from "../poll/poll_options.ts";
import { HTTP_URL } from "../url_template.ts";
import { fetchFiles } from "./fetch_file.ts";
import { checkLogin } from "../login.ts";

const NEEDS_JOB = "download reads its file once; run the pipeline with once, or use poll";

const OPTIONS = z.strictObject({
  url: HTTP_URL.meta({ description: "URL of the file" }),
  headers: REQUEST_OPTIONS.headers,
  username: REQUEST_OPTIONS.username,
  password: REQUEST_OPTIONS.password,
  tls: REQUEST_OPTIONS.tls,
  timeout: REQUEST_OPTIONS.timeout.meta({
    description: "Time for the server to answer, and to send each part of the file",
  }),
  trustResponse: TRUST_RESPONSE,
  unzip: UNZIP,
  partitions: PARTITIONS,
  ...FORMAT_OPTIONS,
  ...FILE_DIALECT,
  ...TYPING,
});

export const DOWNLOAD = source({
  name: "download",
  summary: "Reads one file or zip archive from a URL, in a job",
  details:
    `It runs only in [\`copy\`](../copy-reference.md#urls-and-zip-archives) and [\`once\`](../once.md), without \`--data-dir\`. The whole file goes to \`$TMPDIR\` first, so a download that fails delivers no record.

It follows the pages of an API: a \`Link\` header with \`rel="next"\`, or a URL beside \`items\` in a field such as \`next\`.
JSON of up to 32 MiB is refused if it reports an error, or more items that no link leads to, as with \`has_more\` or \`total\`.
[\`poll\`](poll.md) reads such pages by their cursor or number.

The file has the last part of the URL's path as its name. If that has no known extension, the response gives the format.
If the server accepts no connection, or answers 408, 425, 429 or
502 to 504, the job waits for up to \`--timeout\`.

Redirects are followed, but only the origin of \`url\` gets the headers and the login.
\`HTTPS_PROXY\`, \`HTTP_PROXY\` and \`NO_PROXY\` apply.`,
  example: 'download: { url: "https://example.com/orders.csv", detectTypes: true }',
  shorthand: "url",
  secrets: REQUEST_SECRETS,
  options: OPTIONS,
  check: (written) => [
    ...checkHeaders(written),
    ...checkLogin(written),
    ...checkRequestTls(written),
    ...checkFileDialect(written),
    ...checkTyping(written),
  ],
  input: () => "rereadable",
  loads: () => "spooled",
  whyJobOnly: () => NEEDS_JOB,
  inspect: (options) => inspectRequestTls(options.url, options),
  create: (options, context) => ({
    run: () => Promise.reject(new PermanentError(NEEDS_JOB)),
    offer(signal, cleanUp): Promise<FileOffer> {
      const list = async (): Promise<Listing> => {
        requireWholeJob(context, "download");
        const { unzip } = await import("../../../formats/files/unzip.ts");
        const spool = cleanUp.use(new SpooledFiles(context.spoolDir));
        const pages = await fetchFiles(options, spool, context, signal);
        const arePages = pages.length > 1;
        const files = arePages ? pages : await unzip(pages[0]!, options, spool, context, signal);
        return { files: await listWhole(files), arePages };
      };
      return Promise.resolve({ kind: "files", context, options, list });
    },
  }),
});
