/** Finds the commands of a page that cannot be pasted into Windows PowerShell. */

const SHELL_FENCE = /^```(sh|bash|console)\b/;

/** With these words, a page's introduction or a section says that its commands need another shell. */
const NOTE = "POSIX shell";

const PROGRAMS: readonly string[] = ["conveyor-etl-router", "npx", "npm", "cd"];

/** Each pattern applies to the command outside of its double quotes. */
const OBSTACLES: readonly (readonly [RegExp, string])[] = [
  [/'/, "single quotes, which cmd.exe passes on"],
  [/\\/, "a backslash, which continues no line and escapes nothing"],
  [/&/, "& or &&"],
  [/[<>|]/, "a redirection, which changes the encoding"],
  [/[$`]/, "a variable or a substitution"],
  [/[,;(){}]|\s@/, "punctuation that needs double quotes"],
];

export function findObstacle(command: string): string | undefined {
  const [program = ""] = command.split(" ");
  if (!PROGRAMS.includes(program)) return `${program}, which Windows may lack`;
  if (command.includes('\\"')) return "an escaped quote";
  // Both shells substitute a command in the form "$(…)".
  const unquoted = command.replaceAll(/"(\$\([\w -]+\)|[^"$`]*)"/g, "");
  return OBSTACLES.find(([pattern]) => pattern.test(unquoted))?.[1];
}

/** Returns `LINE: OBSTACLE` for each such command, unless a note before it names its shell. */
export function findPosixCommands(page: string): string[] {
  const found: string[] = [];
  let fence: string | undefined;
  let isIntroduction = true;
  let isPageNoted = false;
  let isSectionNoted = false;
  for (const [index, line] of page.split("\n").entries()) {
    if (line.startsWith("```")) {
      fence = fence === undefined ? line : undefined;
    } else if (fence !== undefined) {
      const command = commandOf(line, fence);
      const obstacle = command && findObstacle(command);
      if (obstacle && !isPageNoted && !isSectionNoted) found.push(`${index + 1}: ${obstacle}`);
    } else if (line.startsWith("##")) {
      isIntroduction = false;
      isSectionNoted = false;
    } else if (line.includes(NOTE)) {
      isSectionNoted = true;
      isPageNoted ||= isIntroduction;
    }
  }
  return found;
}

function commandOf(line: string, fence: string): string | undefined {
  const [, language] = SHELL_FENCE.exec(fence) ?? [];
  if (language === undefined) return undefined;
  return language === "console" ? /^\$ (.*)/.exec(line)?.[1] : line;
}
