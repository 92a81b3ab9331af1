import type { Store } from "./store.ts";

export const storeWith = (store: Store, replaced: Partial<Store>): Store => ({
  identity: store.identity,
  journal: store.journal,
  events: store.events,
  intents: store.intents,
  accounts: store.accounts,
  audit: store.audit,
  answers: store.answers,
  loads: store.loads,
  definitions: store.definitions,
  disks: store.disks,
  tasks: store.tasks,
  backup: async (path) => await store.backup(path),
  close: async () => await store.close(),
  ...replaced,
});
