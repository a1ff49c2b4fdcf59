import type { RecordSet } from "../record_set.ts";

type Webhook = {
  event: string;
  action?: string;
  repository?: { full_name: string };
  sender?: { login: string; type: string; avatar_url?: unknown };
  installation?: unknown;
  repo?: string;
};

type Event = { readonly name: string; readonly examples: readonly object[] };

const HAS_BOTH = { filter: "has(record.json.repository) && has(record.json.sender)" };

const DROP_OTHERS = 'root = if !this.exists("repository") || !this.exists("sender") { deleted() }';

export const GITHUB: RecordSet<Webhook> = {
  name: "github",
  title: "payloads of GitHub's webhooks, large and nested",
  npmPackage: { name: "@octokit/webhooks-examples", version: "7.6.1" },
  lines: 18_000,
  extract: (readJson) =>
    readJson<Event[]>("api.github.com/index.json").flatMap(({ name, examples }) =>
      examples.map((payload) => ({ event: name, ...payload }))
    ),
  jobs: {
    filter: {
      steps: [{ filter: 'has(record.json.sender) && record.json.sender.type == "User"' }],
      mapping: 'root = if this.sender.type != "User" { deleted() }',
      script: (webhook) => webhook.sender?.type === "User" ? webhook : undefined,
    },
    keep: {
      steps: [HAS_BOTH, { keep: ["event", "action", "repository.full_name", "sender.login"] }],
      mapping: `root.event = this.event
root.action = this.action | deleted()
root.repository.full_name = this.repository.full_name
root.sender.login = this.sender.login
${DROP_OTHERS}`,
      script: ({ event, action, repository, sender }) =>
        repository && sender && {
          event,
          action,
          repository: { full_name: repository.full_name },
          sender: { login: sender.login },
        },
    },
    edit: {
      steps: [
        HAS_BOTH,
        { set: { repo: "record.json.repository.full_name" } },
        { remove: ["sender.avatar_url", "installation"] },
      ],
      mapping: `root = this
root.repo = this.repository.full_name
root.sender.avatar_url = deleted()
root.installation = deleted()
${DROP_OTHERS}`,
      script(webhook) {
        const { repository, sender } = webhook;
        if (repository === undefined || sender === undefined) return undefined;
        webhook.repo = repository.full_name;
        sender.avatar_url = undefined;
        webhook.installation = undefined;
        return webhook;
      },
    },
  },
};
