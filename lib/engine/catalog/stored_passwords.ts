/** Older versions stored some passwords, which they did not recognize. Such a pipeline is blocked, and shows none. */
import { hideLogins, hidePasswords } from "../../base/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { hideServiceSecrets } from "./service_config.ts";

/** Hides the passwords of built-in steps and of services for display. */
export function withoutPasswords(spec: PipelineSpec): PipelineSpec {
  const { stages, deadLetter } = spec;
  return {
    ...spec,
    stages: stages.map((stage) =>
      stage.builtin === ""
        ? { ...stage, config: hideServiceSecrets(stage.config) }
        : hideInStep(stage)
    ),
    ...deadLetter?.builtIn &&
      { deadLetter: { ...deadLetter, builtIn: hideInStep(deadLetter.builtIn) } },
  };
}

function hideInStep<Step extends Pick<Stage, "config">>(step: Step): Step {
  // Beside `password`, a name in a URL is a user and no token.
  const hide = step.config.has("password") ? hidePasswords : hideLogins;
  return {
    ...step,
    config: new Map(Array.from(step.config, ([name, text]) => [name, hideInValue(text, hide)])),
  };
}

/** A map or list of options is stored as JSON. */
function hideInValue(text: string, hide: (text: string) => string): string {
  if (!/^[[{]/.test(text)) return hide(text);
  return text.replaceAll(
    /"((?:[^"\\]|\\.)*)"/g,
    (_, content: string) => `"${hide(content)}"`,
  );
}
