/** The flags that only `copy` has. */

export const COPY_FLAGS = {
  table: {
    name: "table",
    value: "NAME",
    isRepeatable: true,
    help: "Table or view to read, or a pattern such as 'order*'; can be repeated (default: all)",
  },
  exclude: {
    name: "exclude",
    value: "NAME",
    isRepeatable: true,
    help: "Table, sheet or pattern to leave out; can be repeated",
  },
  "exclude-column": {
    name: "exclude-column",
    value: "NAME",
    isRepeatable: true,
    help: "TABLE.COLUMN or pattern to leave out; can be repeated",
  },
  mask: {
    name: "mask",
    value: "COLUMN=METHOD",
    isRepeatable: true,
    help: "Mask a column, such as customer.email=hash or card=stars; can be repeated",
  },
  "mask-secret": {
    name: "mask-secret",
    value: "env:NAME",
    help: "Variable, or file:PATH, with the secret of the hashes",
  },
  query: { name: "query", value: "SQL", help: "Query to read in place of tables" },
  cursor: {
    name: "cursor",
    value: "[TABLE=]COLUMN",
    isRepeatable: true,
    help: "With --data-dir: column that rises with every new or changed row; can be repeated",
  },
  overlap: {
    name: "overlap",
    value: "DURATION",
    help: "With --cursor: time before its last value that is read again, such as 1h",
  },
  into: {
    name: "into",
    value: "NAME",
    help: "Table or sheet to write (default: the name of the file, sheet or table)",
  },
  append: { name: "append", help: "Keep the data of the target, and add to it" },
  key: {
    name: "key",
    value: "COLUMN,...",
    isRepeatable: true,
    help: "Update the rows with the same values in these columns, and add the others",
  },
  replace: { name: "replace", help: "Replace the data of the target, if the whole copy succeeds" },
  sync: {
    name: "sync",
    help: "Make each table of the target equal to its source, and write only what differs",
  },
  sheet: {
    name: "sheet",
    value: "NAME",
    isRepeatable: true,
    help: "Sheet of a workbook, or a pattern; can be repeated (default: all)",
  },
  type: {
    name: "type",
    value: "COLUMN=TYPE",
    isRepeatable: true,
    help: "Type of a column of a file, such as zip=string; can be repeated",
  },
  null: {
    name: "null",
    value: "WORD",
    isRepeatable: true,
    help: "Word in a file that means null, such as NA; can be repeated",
  },
  "snake-case": { name: "snake-case", help: "Write the names in a file as order_id" },
  flatten: { name: "flatten", help: "Make columns of the fields of nested objects in a file" },
  "file-column": {
    name: "file-column",
    value: "NAME",
    help: "Add a column with the path of the file",
  },
  "http-header": {
    name: "http-header",
    value: "NAME=VALUE",
    isRepeatable: true,
    help: "Header for a URL as FROM, such as Authorization=env:TOKEN; can be repeated",
  },
  convert: {
    name: "convert",
    value: "COLUMN=NAME",
    isRepeatable: true,
    help: "Conversion for a database, such as orders.total=round; can be repeated",
  },
  read: {
    name: "read",
    value: "OPTION=VALUE",
    isRepeatable: true,
    help: "Source option, such as dateOrder=dmy; can be repeated (help copy-reference options)",
  },
  write: {
    name: "write",
    value: "OPTION=VALUE",
    isRepeatable: true,
    help: "Sink option, such as format=csv; can be repeated (help copy-reference options)",
  },
  print: { name: "print", help: "Print the manifest, and run nothing" },
} as const;

export type CopyFlagName = keyof typeof COPY_FLAGS;
