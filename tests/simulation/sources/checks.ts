export const SOURCE_CHECKS = {
  loss: "an accepted record is delivered, filtered or dead",
  status: "a status counts only records that stay accepted",
  ledger: "the ledger counts every record once",
  shape: "a record keeps its types",
  progress: "delivery goes on after the faults",
} as const;
