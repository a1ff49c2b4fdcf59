/** The status codes of grpc-js. Its main module is slow to load, and most jobs call no service. */
export { Status as Code } from "@grpc/grpc-js/build/src/constants.js";
