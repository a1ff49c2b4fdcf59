/** Files of one table can disagree on its columns. */
import type { Message } from "../../base/mod.ts";
import { quote } from "../file_text.ts";
import type { TableSurvey } from "./table_survey.ts";
import type { Header } from "./typing.ts";

/** Returns a warning if the header does not fit the files that `survey` has seen. */
export function findOtherColumns(
  file: string,
  header: Header,
  survey: TableSurvey,
): Message | undefined {
  const [earlier, own] = survey.findRespelling(header)?.map((name) => quote(name)) ?? [];
  if (earlier !== undefined) {
    return {
      text:
        `${file} has ${own} where earlier files have ${earlier}, so these are two columns; to join them, ` +
        "give them one name, or try snakeCase",
      options: [["snakeCase", "true"]],
    };
  }
  if (!survey.hasOnlyOtherColumns(header)) return undefined;
  return { text: `${file} shares no column with the files before it, but gets their table` };
}
