/**
 * Ranks names by how well they match a search text: exact match, beginning of the name, beginning of a word, inside a
 * word.
 */

export const wordsOf = (typed: string): readonly string[] =>
  typed
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== "");

/** Cost of a match inside a word. It is higher than that of several matches at the beginning of words. */
const inside = 10;

/**
 * All words must match, in any order. If an object has several names, the best match counts.
 *
 * @param insideCost Infinity ignores matches inside a word.
 * @returns 0 for an exact match, Infinity if no name contains all words.
 */
export function distanceOf(names: readonly string[], words: readonly string[], insideCost: number = inside): number {
  const typed = words.join(" ");
  return Math.min(...names.map((name) => distanceTo(name.toLowerCase(), typed, words, insideCost)));
}

function distanceTo(name: string, typed: string, words: readonly string[], insideCost: number): number {
  if (name === typed) return 0;
  const parts = name.split(/[^\p{L}\p{N}]+/u);
  return words.reduce((sum, word) => {
    if (name.startsWith(word)) return sum + 1;
    if (parts.some((part) => part.startsWith(word))) return sum + 2;
    return name.includes(word) ? sum + insideCost : Infinity;
  }, 0);
}
