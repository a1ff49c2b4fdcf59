/** The text of the `file` source in the manual. */
import { groupDigits, RETENTION_LIMITS } from "../../base/mod.ts";
import { describeFormats } from "../../steps/formats/formats.ts";

export const FILE_SOURCE_DETAILS: string = `### Formats

${describeFormats()}

Files can be compressed with gzip or zstd, and lines can end with LF, CRLF or CR. Empty lines are skipped. The
metadata \`file\` and \`line\` say where a record starts, and \`array_item\` marks the items of an array.

In CSV, a first line \`sep=;\` sets the delimiter. A column without a name becomes \`column_3\`, and the second
\`x\` becomes \`x_2\`. Spaces around quotes, delimiters at the end of all rows, rows of empty values and repeated
headers are ignored.

A line that cannot be read becomes a dead letter with its file and line, and the next one is read. If you then
change the options of the source, such files are read again from the start, unless a sink has \`exactlyOnce\`. If a whole file is unreadable or
ambiguous, the stage shows as blocked with the reason, but other files are still read.

### Files that change

| Change                                    | Result                                                                               |
| ----------------------------------------- | ------------------------------------------------------------------------------------ |
| lines are added                           | they are read, also without \`follow\`                                                 |
| the last line has no line break           | it counts after 5 s without a change; with \`follow\`, only after a rotation           |
| that line is continued later              | it is delivered again in full, with a warning                                        |
| the file is overwritten                   | it is read from the start with a warning, unless the part that was read is unchanged |
| another file is moved to its place        | it is read from the start with a warning, also if it begins with the same lines      |
| it is replaced by a copy with its time    | reading continues, as after \`cp -p\` or a restore                                     |
| a followed file is rotated                | the rest of the old file is read, then any rotated since, then the new one           |
| the path is a link that gets a new target | as a rotation                                                                        |

A rotated file is found in the same folder, whether it was renamed, copied, or compressed with gzip or zstd. If it is gone,
a [notice](../troubleshooting.md#input-that-has-vanished) says that its last lines may be missing. A file that is
replaced, cut or removed before its end is read gets a notice too.

After several rotations, the files in between are read if a number or a numeric date is added to their names, as in
\`app.log.2.gz\` or \`app-2026-12-29.log\`. Files that were rotated before the source first ran are not read. A file in doubt is
not read either, and a notice names it:

- a name such as \`app.log.Tue\`, or a target that a link had in between;
- another compression, such as xz;
- a compressed copy of a log that may have been truncated, if both start with the lines that were read.

If the log starts with all of a copy, that counts as a backup, and gets a warning.

NUL bytes at the start of a followed file are skipped. They appear when a program keeps its offset after a truncation.

Programs can still write to a renamed file, so the source reads it until it has not changed for 5 s. The new file waits
meanwhile; after 10 s, with a warning. A job then ends, and leaves the rest to its next run. Lines that the old file gets even
later are not read, and a running source reports them with a notice.

Every file that matches a pattern is a partition of its own, so the order between files is not kept. A job with
\`detectTypes\` reads them in the order of their names. A pattern
must not match the names that rotated files get. A wildcard skips [folders of unfinished work](../lake.md#what-is-not-read).

### Files that are gone

The offset of a finished file is kept while the file matches the pattern. After its removal, it is kept for
[\`retention.files_secs\`](../configuration.md), 7 days by default, and for at most ${
  groupDigits(RETENTION_LIMITS.gonePartitions)
} files of a source.
With \`exactlyOnce\`, only that number applies. A file that comes back later is read again. It gets a warning if it is older than the removal of a forgotten file.

No file is forgotten while the folder is missing, cannot be listed, or is older than the file. An empty mount point
that is created again counts as a removal.`;
