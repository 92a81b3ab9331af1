import { userInfo } from "node:os";

/** Name of the user who runs this command. sudo(8) keeps the name of the original user in SUDO_USER. */
export function userName(): string {
  const { SUDO_USER: behindSudo = "" } = process.env;
  if (behindSudo !== "") return behindSudo;
  try {
    return userInfo().username;
  } catch {
    // os.userInfo throws if the user ID of the process has no name.
    return `uid-${process.getuid?.() ?? "unknown"}`;
  }
}
