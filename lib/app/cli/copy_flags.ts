/** The flags that only `copy` has. */

export const COPY_FLAGS = {
  table: {
    value: "NAME",
    isRepeatable: true,
    help: "Table or view to read, or a pattern such as 'order*'; can be repeated (default: all)",
  },
  exclude: {
    value: "NAME",
    isRepeatable: true,
    help: "Table, sheet or pattern to leave out; can be repeated",
  },
  "exclude-column": {
    value: "NAME",
    isRepeatable: true,
    help: "TABLE.COLUMN or pattern to leave out; can be repeated",
  },
  mask: {
    value: "COLUMN=METHOD",
    isRepeatable: true,
    help: "Mask a column, such as customer.email=hash or card=stars; can be repeated",
  },
  "mask-secret": {
    value: "env:NAME",
    help: "Variable, or file:PATH, with the secret of the hashes",
  },
  query: { value: "SQL", help: "Query to read in place of tables" },
  cursor: {
    value: "[TABLE=]COLUMN",
    isRepeatable: true,
    help: "With --data-dir: column that rises with every new or changed row; can be repeated",
  },
  overlap: {
    value: "DURATION",
    help: "With --cursor: time before its last value that is read again, such as 1h",
  },
  into: {
    value: "NAME",
    help: "Table or sheet to write (default: the name of the file, sheet or table)",
  },
  append: { help: "Keep the data of the target, and add to it" },
  key: {
    value: "COLUMN,...",
    isRepeatable: true,
    help: "Update the rows with the same values in these columns, and add the others",
  },
  replace: { help: "Replace the data of the target, if the whole copy succeeds" },
  sync: { help: "Make each table of the target equal to its source, and write only what differs" },
  sheet: {
    value: "NAME",
    isRepeatable: true,
    help: "Sheet of a workbook, or a pattern; can be repeated (default: all)",
  },
  type: {
    value: "COLUMN=TYPE",
    isRepeatable: true,
    help: "Type of a column of a file, such as zip=string; can be repeated",
  },
  null: {
    value: "WORD",
    isRepeatable: true,
    help: "Word in a file that means null, such as NA; can be repeated",
  },
  "snake-case": { help: "Write the names in a file as order_id" },
  flatten: { help: "Make columns of the fields of nested objects in a file" },
  "file-column": { value: "NAME", help: "Add a column with the path of the file" },
  "http-header": {
    value: "NAME=VALUE",
    isRepeatable: true,
    help: "Header for a URL as FROM, such as Authorization=env:TOKEN; can be repeated",
  },
  convert: {
    value: "COLUMN=NAME",
    isRepeatable: true,
    help: "Conversion for a database, such as orders.total=round; can be repeated",
  },
  read: {
    value: "OPTION=VALUE",
    isRepeatable: true,
    help: "Source option, such as dateOrder=dmy; can be repeated (help copy-reference options)",
  },
  write: {
    value: "OPTION=VALUE",
    isRepeatable: true,
    help: "Sink option, such as format=csv; can be repeated (help copy-reference options)",
  },
  print: { help: "Print the manifest, and run nothing" },
} as const;
