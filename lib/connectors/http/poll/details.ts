import { groupDigits } from "../../../base/mod.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";

const KNOWN_ITEMS = groupDigits(HTTP_STEP_LIMITS.pollKnownItems);

/** The page of the step. A test runs its manifests. */
export const POLL_DETAILS: string =
  `Each item of the list is a record; an object in place of the list is one record. \`items\` goes through lists:
\`edges.node\` is the node of every edge, and \`orders.lines\` every line of every order. A number is an index, as \`"1"\` for \`[{…}, […]]\`. In CSV and JSON lines, each row is
an item, and one that cannot be read is a dead letter. A job ends after one poll.

## Pages

| Option                                              | Next page                                                                              |
| --------------------------------------------------- | -------------------------------------------------------------------------------------- |
| none                                                | the \`Link\` header with \`rel="next"\`, or a URL beside \`items\` in a field such as \`next\` |
| \`next: links.next\`                                  | the URL in that field                                                                  |
| \`cursor: { field: next_cursor, parameter: cursor }\` | \`url\` with the value of that field as the parameter                                    |
| \`cursor: { itemField: id, parameter: after }\`       | the same with the value from the last item                                             |
| \`cursor: { header: X-Next, parameter: cursor }\`     | the same with the value of that header                                                 |
| \`page: { parameter: page, start: 1 }\`               | the next number, until a page is empty, \`hasMore\` is false or \`total\` is reached       |
| \`offset: { parameter: skip }\`                       | the number of items so far, with the same end                                          |

\`parameter\` is in the query. With \`in: body\` it is a field of \`body\`, such as \`variables.after\`; with \`in: header\` it is a
header. A cursor that is missing, null, false, empty or 0 ends the poll. One that stays the same is sent again while it
returns new items.

## What the next poll reads

| The API has                         | Option                | The next poll, also after a restart                |
| ----------------------------------- | --------------------- | -------------------------------------------------- |
| one page, or the oldest items first | \`order: oldest_first\` | continues after the last items, also if they moved |
| the newest items first              | \`order: newest_first\` | starts at the first page, and ends at known items  |
| a filter by time or id              | \`since\`               | reads all pages for the new \`\${since}\`             |
| \`@odata.deltaLink\` on its last page | none                  | follows that link, which has the changes           |
| none of these                       | \`resume: false\`       | delivers all items again; see [dedupe](dedupe.md)  |

Except with \`resume: false\`, only new and changed items are delivered. Only \`since\` and a delta link find a changed item on any page.
Without \`order\`, a poll works as with \`oldest_first\`.

With \`newest_first\` or \`since.field\`, equal items on two pages count as one item that has moved. The source remembers
${KNOWN_ITEMS} items, and warns if others can be delivered again. If you change \`url\` or \`body\`, it starts from the beginning
with a warning, unless only a secret in them has changed.

\`url\` and the strings of \`body\` can have \`\${…}\`: an [expression](../expressions.md) with \`since\` and \`now()\`, evaluated
once per poll. Each poll then starts at the first page.

| \`since\`   | Meaning                                                                                            |
| --------- | -------------------------------------------------------------------------------------------------- |
| \`start\`   | The first value, and the form of later ones: a time, a date or a number. An offset becomes \`Z\`     |
| \`field\`   | The item's time of change, or its rising id. Without it, \`since\` is the start of the previous poll |
| \`overlap\` | Subtracted to catch late items; \`1m\` by default for a time. If set, a number counts as Unix time   |

With \`page\` or \`offset\`, sort by a field that does not change: an item that moves during a poll shifts another one to a
different page. With \`page\` alone, a page that may not have been full is requested again once the next one has items.

## Errors and rate limits

| The API                                                                                  | Result                                                                                            |
| ---------------------------------------------------------------------------------------- | ------------------------------------------------------------------------------------------------- |
| cannot be reached, or responds with 5xx or 429                                           | the stage is blocked, and the request is repeated                                                 |
| sends \`Retry-After\`, or \`X-RateLimit-Reset\` at its limit                                 | no request before that time; \`once\` waits up to \`--timeout\`                                       |
| refuses a cursor that has expired                                                        | with \`since\`, \`newest_first\` or a delta link, the poll starts again, with a warning; else blocked |
| responds with another 4xx                                                                | blocked; \`once\` fails at once                                                                     |
| has \`more\` true but no next page; has pages that circle, stay empty or exceed \`maxPages\` | the same                                                                                          |
| seems to have more, as by \`has_more\` or \`total\`                                          | the same, unless \`trustResponse\` is true                                                          |
| responds with 200 and an error, or without a page                                        | blocked; \`once\` fails after three tries                                                           |
| responds with items and an error, or with an empty body                                  | the same, unless \`trustResponse\` is true                                                          |

Only the origin of \`url\` gets \`headers\`, \`body\`, the login and the token of \`oauth2\`. A response has a [size limit](../limits.md#http-sources), and is requested without compression, unless \`headers\` has
\`Accept-Encoding\`.

## Examples

A variable for \`Authorization\` holds
the whole header, such as \`Bearer …\`.

### GitHub

Issues and pull requests that are new or have changed.

\`\`\`yaml file=github.yaml
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: github }
spec:
  source:
    poll:
      url: https://api.github.com/repos/OWNER/REPO/issues?state=all&sort=created&direction=asc&per_page=100&since=\${since}
      headers: { Authorization: { env: GITHUB_AUTHORIZATION } }
      since: { field: updated_at, start: "2020-01-01T00:00:00Z" }
  sink: { file: github.jsonl }
\`\`\`

### Stripe

New charges. For changes of older ones, read \`/v1/events\` in the same way.

\`\`\`yaml file=stripe.yaml
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: stripe }
spec:
  source:
    poll:
      url: https://api.stripe.com/v1/charges?limit=100
      headers: { Authorization: { env: STRIPE_AUTHORIZATION } }
      items: data
      cursor: { itemField: id, parameter: starting_after }
      more: has_more
      order: newest_first
  sink: { file: stripe.jsonl }
\`\`\`

### Jira

Issues of Jira Cloud. JQL reads a date in the user's time zone, and a number as milliseconds since 1970.

\`\`\`yaml file=jira.yaml
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: jira }
spec:
  source:
    poll:
      url: https://SITE.atlassian.net/rest/api/3/search/jql
      headers: { Authorization: { env: JIRA_AUTHORIZATION } }
      body:
        jql: project = SHOP AND updated >= \${int(timestamp(since)) * 1000} ORDER BY created ASC
        fields: [summary, status, updated]
        maxResults: 100
      items: issues
      cursor: { field: nextPageToken, parameter: nextPageToken, in: body }
      since: { field: fields.updated, start: "2020-01-01T00:00:00Z", overlap: 5m }
  sink: { file: jira.jsonl }
\`\`\`

Jira Data Center has \`/rest/api/2/search\`, with \`offset: { parameter: startAt, in: body }\` and \`total: total\` in place of
\`cursor\`.

### Shopify

Orders of the REST Admin API.

\`\`\`yaml file=shopify.yaml
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: shopify }
spec:
  source:
    poll:
      url: https://SHOP.myshopify.com/admin/api/2026-10/orders.json?status=any&limit=250&updated_at_min=\${since}
      headers: { X-Shopify-Access-Token: { env: SHOPIFY_TOKEN } }
      items: orders
      since: { field: updated_at, start: "2020-01-01T00:00:00Z" }
  sink: { file: shopify.jsonl }
\`\`\`

### Slack

New messages of a channel, without the replies in threads.

\`\`\`yaml file=slack.yaml
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: slack }
spec:
  source:
    poll:
      url: https://slack.com/api/conversations.history?channel=CHANNEL&limit=200&oldest=\${since}
      headers: { Authorization: { env: SLACK_AUTHORIZATION } }
      items: messages
      cursor: { field: response_metadata.next_cursor, parameter: cursor }
      more: has_more
      since: { field: ts, start: 0, overlap: 1m }
  sink: { file: slack.jsonl }
\`\`\`

### OData

\`\`\`yaml file=odata.yaml
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: odata }
spec:
  source:
    poll:
      url: https://example.com/odata/Orders?$filter=ModifiedAt ge \${since}
      headers: { Authorization: { env: ODATA_AUTHORIZATION } }
      items: value
      next: "@odata.nextLink"
      since: { field: ModifiedAt, start: "2020-01-01T00:00:00Z" }
  sink: { file: odata.jsonl }
\`\`\`

### GraphQL

\`\`\`yaml file=graphql.yaml
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: graphql }
spec:
  source:
    poll:
      url: https://example.com/graphql
      headers: { Authorization: { env: GRAPHQL_AUTHORIZATION } }
      body:
        query: |
          query ($after: String) {
            orders(first: 100, after: $after) { edges { node { id name } } pageInfo { hasNextPage endCursor } }
          }
      items: data.orders.edges.node
      cursor: { field: data.orders.pageInfo.endCursor, parameter: variables.after, in: body }
      more: data.orders.pageInfo.hasNextPage
      order: oldest_first
  sink: { file: graphql.jsonl }
\`\`\``;
