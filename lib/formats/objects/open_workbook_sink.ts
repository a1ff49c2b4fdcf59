import { WHOLE_WORKBOOK } from "../../steps/options/output_options.ts";
import { PermanentError, type Step, type StepContext } from "../../steps/step.ts";
import type { WorkbookSinkOptions } from "./workbook_sink.ts";

/** Loads the writer of workbooks only when it is needed. A reference as `format` has passed no check. */
export async function openWorkbookSink(
  options: WorkbookSinkOptions,
  context: StepContext,
): Promise<Step> {
  if (options.rules.mode === "append") throw new PermanentError(WHOLE_WORKBOOK);
  return (await import("./workbook_sink.ts")).workbookStep(options, context);
}
