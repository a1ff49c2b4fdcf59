/** The text of the `file` source in the manual. */
import { groupDigits, RETENTION_LIMITS } from "../../base/mod.ts";
import { describeFormats } from "../../formats/formats.ts";

export const FILE_SOURCE_DETAILS: string = `### Formats

${describeFormats()}

Files can be [compressed](../formats.md#compression), and lines can end with LF, CRLF or CR. Empty lines are skipped. The
metadata \`file\` and \`line\` say where a record starts, and \`array_item\` marks the items of an array.

In CSV, a first line \`sep=;\` sets the delimiter. A column without a name becomes \`column_3\`, and the second
\`x\` becomes \`x_2\`. Spaces around quotes, delimiters at the end of all rows, rows of empty values and repeated
headers are ignored.

A line that cannot be read becomes a dead letter with its file and line, and the next one is read. If you then
change the options of the source, such files are read again from the start, unless a sink has \`exactlyOnce\`. An unreadable or
ambiguous file shows the stage as blocked, but other files are still read.

### Containers

With \`format: container\`, the source reads the files of Docker's \`json-file\` driver, containerd and CRI-O, at
\`/var/lib/docker/containers/*/*-json.log\` or \`/var/log/pods/*/*/*.log\`. A [record](../container-logs.md) has \`time\`, which is
also the event time, \`stream\`, \`message\` and \`container.name\`. Docker adds \`id\`, \`image\` and \`labels\` to \`container\`, and a pod has \`namespace\` and \`pod\`. Long lines are joined, up to 4 MiB. A line without its last part arrives after 5 quiet minutes, or when its container is removed.

### Choosing files and lines

Each file is a partition, so the order between files is not kept. Without \`follow\`, a job with \`detectTypes\`, \`--data-dir\` or a sink with
a key reads them in the order of their names instead, with \`part-10\` after \`part-2\`.

A wildcard skips [folders of unfinished work](../lake.md#what-is-not-read).
A node waits for the first match in an existing folder. [Letter case](../paths.md#patterns) has its own rules.

A list such as \`path: [app.log, "jobs/*.log"]\` works like one pattern, and a file that two items match is read once. An item
without a match gets a warning, and fails a job without \`--data-dir\`. If you add items, also to a single path, each file continues at its offset.

A file that also matches through a symbolic link is read twice, with a warning. With \`follow\`, it is read once.

An \`exclude\` pattern without a slash matches the name of a file. With a slash, it matches its path or a folder above it.

With \`since: latest\`, each file that exists at the first run starts at its last line break. Later files are read whole, and a
restart continues at the offsets.

### Files that change

[Logs](../logs.md) and [jobs with \`--data-dir\`](../nightly-reference.md#files) have their own rules. On a node:

| Change                                 | Result                                                                                             |
| -------------------------------------- | -------------------------------------------------------------------------------------------------- |
| lines are added                        | they are read                                                                                      |
| the last line has no line break        | it counts after 5 s without a change; if it is continued, it arrives again in full, with a warning |
| the file is overwritten                | it is read from the start with a warning, unless the part that was read is unchanged               |
| another file is moved to its place     | it is read from the start with a warning, also if it begins with the same lines                    |
| it is replaced by a copy with its time | reading continues, as after \`cp -p\` or a restore                                                   |

A file that is replaced, cut or removed before its end gets a [notice](../troubleshooting.md#input-that-has-vanished).

### Files that are gone

The offset of a finished file is kept while the file matches the pattern. After its removal, it is kept for
[\`retention.files_secs\`](../configuration.md), and for at most ${
  groupDigits(RETENTION_LIMITS.gonePartitions)
} files of a source.
With \`exactlyOnce\`, only that number applies. A file that comes back later is read again.

No file is forgotten while the folder is missing, cannot be listed, or is older than the file. An empty mount point
that is created again counts as a removal.`;
