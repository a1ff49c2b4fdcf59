import { KIB, MIB } from "../../base/mod.ts";

/** Limits of the `http` source and sink, and of `poll`. */
export const HTTP_STEP_LIMITS = {
  /** URLs in a row that refuse their records, after which a sink tries no others. Each costs a request. */
  failingUrls: 32,
  /** Time for which one URL answers with 501 to 599 or 408, before others are tried. */
  failingUrlMs: 10_000,
  /** UTF-16 units of a value in a URL. */
  urlValueChars: 2_048,
  /** Requests of an `http` sink with `ordering: none` and without `parallelism`. */
  requestsAtOnce: 32,
  /** Limit of the option `timeout`. */
  timeoutMs: 3_600_000,
  /** Bytes of one HTTP request, in memory until its records are on disk. */
  sourceRequestBytes: 16 * MIB,
  /** Bytes of all HTTP requests to one source. Above it requests are refused with status 503. */
  bytesInFlight: 64 * MIB,
  /** Memory until a request is stored: for each of its bytes, and for each of its records. */
  memoryPerByte: 8,
  memoryPerRecord: 1_000,
  /** Memory of a parsed object or list, which can have two bytes in a request. */
  memoryPerObject: 80,
  /** Bytes of the headers and parameters of a request that each of its records gets. */
  metadataBytes: 4 * KIB,
  /** Default of `signature.maxAge`, as in the libraries of the senders. */
  signatureAgeMs: 300_000,
  /** Time without a refused request, after which the warning about them ends. */
  refusalShownMs: 3_600_000,
  /** A refusal is a problem for at least this time, although other requests are accepted. */
  refusalRecentMs: 10_000,
  /** Time before its expiry at which an access token is renewed. */
  tokenMarginMs: 60_000,
  /** Time between requests for a token that fail. */
  tokenRetryMs: 2_000,
  /** Time between renewals while the API refuses every token. */
  refusedTokenMs: 60_000,
  tokenResponseBytes: 256 * KIB,
  /** Fields of a form. */
  formFields: 10_000,
  /** Bytes of a response to the `poll` source, unpacked. */
  pollPageBytes: 32 * MIB,
  /** Items that a page can have if the idle node has `memoryPerItem` for each. It can have more if that is free now. */
  pollPageItems: 500_000,
  memoryPerItem: 600,
  /** Default and limit of the pages of one poll. */
  pollPages: 10_000,
  pollPagesMax: 1_000_000,
  /** Empty pages in a row that name a next one. */
  pollEmptyPages: 100,
  /** Items that a position of `poll` recognizes. It has 6 bytes for each, in up to three lists. */
  pollKnownItems: 5_000,
  /** Bytes of the URL or cursor of a page in a position. */
  pollPlaceBytes: 8 * KIB,
  /** Redirections for one page. */
  pollRedirects: 5,
  /** HTTP requests with a record that get no response, after which the record may be the cause. */
  unansweredRequests: 2,
  /** Time after such a request in which status 409 means that it is still in progress. */
  inProgressMs: 120_000,
  /** Bytes of a response that the sink reads for its option `response`. */
  responseBytes: 32 * MIB,
  /** A larger download is taken for a file, and is not searched for signs of further pages. */
  downloadPageBytes: 32 * MIB,
  /** Bytes and time in which it otherwise looks for signs of a refusal in a 2xx. */
  successBodyBytes: 1 * MIB,
  successBodyMs: 500,
  /** Bytes of the unsigned request with which Slack checks a certificate. */
  certificateCheckBytes: 1_024,
} as const;
