/** "a, b and c". A long list ends with the number of the remaining names. */
export function listText(names: readonly string[], joint: "and" | "or" = "and"): string {
  if (names.length > namesListed)
    return `${names.slice(0, namesListed).join(", ")} ${joint} ${names.length - namesListed} more`;
  if (names.length < 2) return names.join("");
  return `${names.slice(0, -1).join(", ")} ${joint} ${names.at(-1) ?? ""}`;
}

const namesListed = 4;
