import { MIB, STEP_LIMITS } from "../../base/mod.ts";

const LIMITS = STEP_LIMITS;

/** The page of `lookup`, below the table of its options. */
export const DETAILS: string =
  `Give one of \`file\`, \`postgres\`, \`mysql\`, \`sqlite\` and \`http\`. In a cluster, every node that runs the pipeline needs its file or SQLite database.

A null key is a miss. A record that lacks the
key's field becomes a dead letter; to make that a miss, write \`key: 'has(record.json.customer) ? record.json.customer : null'\`.

## A database

\`table\` can be a view. A \`query\` returns \`column\` too, and has no condition for the key. [\`postgres\`](postgres.md) and [\`mysql\`](mysql.md) also take a
[login](README.md#logins) and [\`serverSettings\`](../export.md#time-zones).

The step sends one statement for the distinct keys of a batch that are not in the cache. \`column\` needs an index; without
one, each statement scans the table, and with SQLite the node does nothing else meanwhile. A query that writes blocks the stage.

Values keep their digits, and their [types](../types.md) for a sink, also through \`set\` and \`flatten\`. If \`into\` is a path with a dot, they
keep only their digits. In SQLite, a value has the declared type of its column if it fits that.
For a miss, [\`flatten\`](flatten.md) gives null for each column of a database, or of a file's first row. The fields of an API are not known, so a sink with a \`key\` keeps
their earlier values, with a warning: name them with \`set\`, as in \`item_name: record.json.item.?name.orValue(null)\`.

The database compares a key with its column, by the column's type and collation:

- An integer 7 is found by \`7\`, \`7.0\` and \`"7"\`. \`"7abc"\` is a miss, also in MySQL.
- The text \`7\` is found by the same keys, but not by \`"007"\`.
- Letter case does not count for \`uuid\`, \`citext\` or a collation that ignores it. Trailing blanks do not count for \`char(n)\` or a collation that pads.
- A key that is no value of the type is a miss. A date must be ISO 8601.
- In SQLite, a time is also found with \`T\` or \`.000\`, but not with another offset. In a column without a type, \`"7"\` misses 7.

If a key has several rows, or its row is larger than [a record](../limits.md), its records become dead letters, whatever
\`missing\` is. To choose one row, give a query such as \`select distinct on (customer) * from addresses order by customer, since desc\`.

## An API

\`\`\`yaml
steps:
  - lookup:
      http:
        url: "https://shop.example/items/\${record.json.sku}"
        headers: { Authorization: { env: SHOP_AUTHORIZATION } }
      into: item
\`\`\`

| Option                                | Description                                                |
| ------------------------------------- | ---------------------------------------------------------- |
| \`url\`                                 | address with \`\${…}\` for the key, in its path or query      |
| \`body\`                                | expression for JSON, such as \`'{"sku": record.json.sku}'\`  |
| \`method\`                              | \`GET\`, \`POST\` or \`PUT\`; \`POST\` with \`body\`, else \`GET\`     |
| \`headers\`, \`oauth2\`, \`tls\`, \`timeout\` | as in the [\`http\` sink](http.md#sink)                      |
| \`username\`, \`password\`                | [login](README.md#logins)                                  |
| \`encoding\`                            | of answers that are not UTF-8, such as \`iso-8859-1\`        |
| \`concurrency\`                         | requests that a node sends at the same time; ${LIMITS.lookupRequests} by default |

The step sends one request for each distinct URL and body that is not in the cache. It can repeat a request, so that must change nothing.
Values in the URL are encoded as in the sink, but a null or empty one is a miss without a request.

If \`headers\` sets a \`Content-Type\` other than JSON, a string in \`body\` is sent without quotes. With
\`application/x-www-form-urlencoded\`, the fields of a map are encoded as a form.

| Response                                        | Effect                                                                               |
| ----------------------------------------------- | ------------------------------------------------------------------------------------ |
| 2xx with JSON                                   | \`into\` gets the JSON, numbers with all their digits                                  |
| 404, 410, 204; the JSON \`null\`                  | a miss                                                                               |
| 400, 409, 413, 422; a body larger than a record | a dead letter                                                                        |
| 408, 425, 429, 501 to 599, or none              | the stage waits; with \`Retry-After\`, at least until that time                        |
| 403 whose headers or body name a rate limit     | the stage waits, until its reset if a header has that                                |
| 401, 403 and other 4xx; 2xx without JSON        | a dead letter if the service still answers another URL; else the stage waits         |
| 500                                             | the record is retried if the service still answers another URL; else the stage waits |
| 301, 302, 303, 307, 308                         | followed; another origin gets no headers, body, password or token                    |

To learn whether the service still answers, the step repeats its last successful request.
Until a request has succeeded, such a failure blocks the stage.

A GraphQL response with \`errors\` counts as a 500, also if it has some values, unless all errors say "not found".
A request counts as GraphQL if its URL contains \`graphql\`, or its body has a \`query\`.

## The cache

Each node keeps the answers of a database or an API in memory. The cache never holds an error, and an outage does not empty it.

| Option of \`cache\` | Default | Description                                                                 |
| ----------------- | ------- | --------------------------------------------------------------------------- |
| \`maxKeys\`         | ${
    LIMITS.lookupCacheKeys.toLocaleString("en")
  } | keys that are kept; 0 turns the cache off                                   |
| \`maxBytes\`        | ${
    LIMITS.lookupCacheBytes / MIB
  } MiB  | memory that they may take, such as \`100MB\`                                  |
| \`ttl\`             | \`${
    LIMITS.lookupTtlMs / 1_000
  }s\`   | lifetime of an answer, so a record can get a row as it was that long ago    |
| \`missTtl\`         | \`${
    LIMITS.lookupMissTtlMs / 1_000
  }s\`    | lifetime of a miss, at most \`ttl\`, so a new row can be missed for that long |

\`describe pipeline\` and the [metrics](../metrics.md) count hits and misses.

## Outages, order and mirrors

An outage blocks the stage.
The cache gives no expired answer, but a record can wait with its answer for the rest of its batch. A record that is delivered again, as after a crash, can get a newer answer.

The answers of a batch are in memory together. If they have megabytes each, lower \`batch.maxRecords\` of the [step](../pipelines.md#steps).

In a [mirror](../mirror.md), deletes, truncates and Kafka tombstones pass unchanged. A later change of the row that was looked up does not
reach the target. Set \`missing: null\`, or a row without a match is missing from the target.

\`test\` and the web page need [the answers of a database or an API](../testing.md#lookups).

## A file

\`\`\`yaml
steps:
  - lookup: { file: countries.csv, column: code, key: country, into: country_info }
\`\`\`

The file is read as by the [file source](file.md#formats), so values from CSV are strings. Two strings are
compared as text. A number is compared by value: 1.5 finds \`1.50\` and 7 finds \`7\`, but not \`007\`. If different
rows have its key, a record becomes a dead letter. In a JSON table, a column can be a path such as \`address.zip\`.

The table is kept in memory, where it takes about the size of its CSV file plus 20 bytes per row. When the file
changes, it is read again before the next batch. Replace it by renaming a new file to its name: a file that is
written in place counts as complete after ${LIMITS.lookupRestMs} ms without a change. While the file is missing, empty,
invalid or too large for the memory, the stage is blocked.`;
