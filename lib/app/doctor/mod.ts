/** doctor: verifies a data directory without starting a node and without changing the directory. */
export * from "./check_data_dir.ts";
