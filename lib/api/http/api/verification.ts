/** For the web page, which imports only this folder. */
export * from "../../operations/verification.ts";
