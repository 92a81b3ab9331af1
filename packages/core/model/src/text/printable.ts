/**
 * Characters that act on a terminal instead of being shown: C0, DEL, C1, the separators of lines and paragraphs, and
 * those that change the direction of text.
 */
export const controlCharacters = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

const shortEscapes: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** Returns one line that a terminal shows as text. Control characters are written as in JSON, such as `\u001b`. */
export const printable = (text: string): string =>
  text.replaceAll(
    controlCharacters,
    (character) => shortEscapes[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
