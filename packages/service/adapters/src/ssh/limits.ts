export const sshLimits = {
  sshPollMs: 25,
} as const;
