/** A script that answers several questions prints the line `== NAME` before each answer. */
export type Sections = ReadonlyMap<string, readonly string[]>;

export const incomplete = "the answer of the host is incomplete";

/** Returns the lines of each section, without blank ones. */
export function sectionsOf(text: string): Sections {
  const sections = new Map<string, string[]>();
  let current: string[] = [];
  for (const line of text.split("\n")) {
    const name = /^== ([\w ]+)$/.exec(line)?.[1];
    if (name !== undefined) sections.set(name, (current = []));
    else if (line.trim() !== "") current.push(line);
  }
  return sections;
}
