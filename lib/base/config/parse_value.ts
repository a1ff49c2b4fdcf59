import type { Setting } from "./settings.ts";

const NUMBER = /^[+-]?(\d+(\.\d*)?|\.\d+)$/;

/**
 * Parses the value of a flag or environment variable. An invalid number or boolean is returned as a string, so
 * that validation rejects it and the error shows the original value.
 */
export function parseValue(type: Setting["type"], value: string): unknown {
  switch (type) {
    case "string":
      return value;
    case "number":
      return NUMBER.test(value.trim()) ? Number(value) : value;
    case "boolean":
      return value === "true" ? true : value === "false" ? false : value;
    case "list":
      return value.trim() === "" ? [] : value.split(",").map((item) => item.trim());
    default: {
      const rest: never = type;
      return rest;
    }
  }
}
